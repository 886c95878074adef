// Reaches into the nested documents of Docker's API. Pure.
#pragma once

#include <initializer_list>
#include <map>
#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd {

/// The member at the end of these keys; null when there is none.
inline const json& member_at(const json& document, std::initializer_list<std::string_view> keys) {
  static const json nothing;
  const json* found = &document;
  for (const std::string_view key : keys) {
    found = find_member(*found, key);
    if (found == nullptr) return nothing;
  }
  return *found;
}

/// The same for a count or a size; 0 when it is anything else, as Docker's -1 for "not known".
inline std::uint64_t amount_at(const json& document, std::initializer_list<std::string_view> keys) {
  const json& amount = member_at(document, keys);
  return amount.is_number_integer() && amount > 0 ? amount.get<std::uint64_t>() : 0;
}

/// The same for a string; empty when it is anything else.
inline std::string text_at(const json& document, std::initializer_list<std::string_view> keys) {
  const json& text = member_at(document, keys);
  return text.is_string() ? text.get<std::string>() : std::string();
}

/// The EndpointSettings of a create body, by network; an empty object when it has none.
inline const json& endpoints_in_create(const json& body) {
  static const json none = json::object();
  const json& endpoints = member_at(body, {"NetworkingConfig", "EndpointsConfig"});
  return endpoints.is_object() ? endpoints : none;
}

/// The strings of a list; none when it is no list.
inline std::vector<std::string> strings_in(const json& list) {
  std::vector<std::string> strings;
  if (!list.is_array()) return strings;
  for (const json& item : list)
    if (item.is_string()) strings.push_back(item.get<std::string>());
  return strings;
}

/// The members of an object that are strings; none when it is no object.
inline std::map<std::string, std::string> labels_in(const json& object) {
  std::map<std::string, std::string> labels;
  if (!object.is_object()) return labels;
  for (const auto& [key, value] : object.items()) {
    if (value.is_string()) labels.emplace(key, value.get<std::string>());
  }
  return labels;
}

/// The member to write to, which is added if it is missing: "env" must not end up beside "Env".
inline json& member_of(json& object, std::string_view name) {
  json* found = find_member(object, name);
  return found != nullptr ? *found : object[std::string(name)];
}

/// The same for a member that has to be an object. Any other value is replaced by an empty one.
inline json& made_object(json& outer, std::string_view name) {
  json& member = member_of(outer, name);
  if (!member.is_object()) member = json::object();
  return member;
}

/// For an answer whose members may all be missing: null when the text is no JSON.
inline json json_or_null(std::string_view text) {
  auto parsed = parse_json(text);
  return parsed ? *std::move(parsed) : json();
}

}  // namespace dockherd
