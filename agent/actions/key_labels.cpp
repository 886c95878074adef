#include "agent/actions/key_labels.hpp"

#include <algorithm>

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t key_bytes = 128;

std::string value_of(const std::map<std::string, std::string>& labels, const char* label) {
  const auto found = labels.find(label);
  return found == labels.end() ? std::string() : found->second;
}

}  // namespace

Result<void> check_key(std::string_view key, std::string_view field) {
  const bool printable = std::ranges::all_of(key, [](char c) { return c > 0x20 && c < 0x7f; });
  if (!key.empty() && key.size() <= key_bytes && printable) return {};
  return bad_field(field, std::string(field) +
                              " must be 1 to 128 printable characters of ASCII without "
                              "spaces, got " +
                              quote_json(key.substr(0, key_bytes)));
}

std::string request_mark(std::string_view request) {
  return hex_of(fnv1a(fnv1a_start, request));
}

void put_mark(json& body, const KeyMark& mark) {
  json* given = find_member(body, "Labels");
  if (given == nullptr) given = &(body["Labels"] = json::object());
  if (!given->is_object()) *given = json::object();
  json& labels = *given;
  labels[key_label] = mark.key;
  labels[item_label] = std::to_string(mark.item);
  labels[user_label] = mark.user;
  labels[request_label] = mark.request;
}

void drop_mark(json& body) {
  json* labels = find_member(body, "Labels");
  if (labels == nullptr || !labels->is_object()) return;
  for (const char* label : {key_label, item_label, user_label, request_label}) labels->erase(label);
}

std::optional<KeyMark> mark_in(const std::map<std::string, std::string>& labels) {
  KeyMark mark;
  mark.key = value_of(labels, key_label);
  mark.user = value_of(labels, user_label);
  mark.request = value_of(labels, request_label);
  mark.item = number_of<std::uint32_t>(value_of(labels, item_label)).value_or(0);
  if (mark.key.empty() || mark.item == 0) return std::nullopt;
  return mark;
}

std::optional<KeyMark> mark_in_body(const json& body) {
  return mark_in(labels_in(member_at(body, {"Labels"})));
}

std::string name_for(const KeyMark& mark) {
  const std::string item = std::to_string(mark.item);
  return "once-" + hex_of(fnv1a(fnv1a_start, mark.user + "/" + mark.key + "/" + item));
}

}  // namespace dockherd::agent
