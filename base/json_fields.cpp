#include "base/json_fields.hpp"

#include <algorithm>

#include "base/quantity.hpp"
#include "base/text.hpp"

namespace dockherd {

JsonReader::JsonReader(const json& object, std::string where, UnknownKeys unknown)
    : where_(std::move(where)), unknown_(unknown) {
  take_object(object);
}

JsonReader::JsonReader(Result<json> parsed) {
  if (!parsed) fail(parsed.error());
  if (parsed) parsed_ = *std::move(parsed);
  take_object(parsed_);
}

JsonReader::JsonReader(const JsonReader& outer, const json* value, std::string_view key)
    : where_(outer.where_ + std::string(key) + "."),
      unknown_(outer.unknown_),
      error_(outer.error_) {
  if (value != nullptr) take_object(*value);
}

/// Anything but an object reads as null does, which has no members.
void JsonReader::take_object(const json& value) {
  if (value.is_object()) {
    object_ = &value;
    return;
  }
  const std::string name = where_.substr(0, where_.rfind('.'));
  fail(bad_field(name, (name.empty() ? "the request" : name) + " must be an object, got " +
                           describe_type(value)));
  parsed_ = json();
}

const json* JsonReader::any(std::string_view key) const {
  const auto it = object_->find(key);
  return it == object_->end() || it->is_null() ? nullptr : &*it;
}

std::optional<std::string> JsonReader::string(std::string_view key) const {
  const json* value = any(key);
  if (value != nullptr && value->is_string()) return value->get_ref<const std::string&>();
  if (value != nullptr) wrong_type(key, "a string");
  return std::nullopt;
}

void JsonReader::read(std::string_view key, std::string& into) const {
  if (auto text = string(key)) into = *std::move(text);
}

std::string JsonReader::required(std::string_view key, std::string_view expected) const {
  std::string text = string(key).value_or("");
  require(!text.empty(), key, expected);
  return text;
}

std::optional<bool> JsonReader::boolean(std::string_view key) const {
  const json* value = any(key);
  if (value != nullptr && value->is_boolean()) return value->get<bool>();
  if (value != nullptr) wrong_type(key, "true or false");
  return std::nullopt;
}

std::optional<std::int64_t> JsonReader::integer(std::string_view key, std::int64_t low,
                                                std::int64_t high) const {
  using Limits = std::numeric_limits<std::int64_t>;
  const json* value = any(key);
  if (value == nullptr) return std::nullopt;
  const bool is_huge =
      value->is_number_unsigned() && value->get<std::uint64_t>() > std::uint64_t{Limits::max()};
  if (value->is_number_integer() && !is_huge) {
    const auto number = value->get<std::int64_t>();
    if (number >= low && number <= high) return number;
  }
  const std::string range = " from " + std::to_string(low) + " to " + std::to_string(high);
  wrong_type(key, "a whole number" + (low == Limits::min() && high == Limits::max() ? "" : range));
  return std::nullopt;
}

std::optional<std::int64_t> JsonReader::size(std::string_view key,
                                             std::string_view expected) const {
  const json* value = any(key);
  std::optional<std::int64_t> bytes;
  if (value != nullptr && value->is_string()) bytes = bytes_of(value->get<std::string>());
  if (value != nullptr && value->is_number_unsigned()) bytes = bytes_of(dump_json(*value));
  check(bytes.has_value(), key, expected);
  return bytes;
}

const json& JsonReader::list(std::string_view key, std::size_t max_items) const {
  static const json none = json::array();
  const json* value = any(key);
  if (value == nullptr || !ok()) return none;
  if (!value->is_array()) {
    wrong_type(key, "a list");
  } else if (value->size() > max_items) {
    refuse(key, "must have at most " + std::to_string(max_items) + " items, got " +
                    std::to_string(value->size()));
  } else {
    return *value;
  }
  return none;
}

std::vector<std::string> JsonReader::strings(std::string_view key, std::size_t max_items) const {
  if (has(key) && !any(key)->is_array()) wrong_type(key, "a list of strings");
  std::vector<std::string> items;
  for (const json& item : list(key, max_items)) {
    if (!item.is_string()) {
      refuse(key, "must be a list of strings, item " + std::to_string(items.size() + 1) + " is " +
                      describe_type(item));
      return {};
    }
    items.push_back(item.get_ref<const std::string&>());
  }
  return items;
}

void JsonReader::only(std::span<const std::string_view> known) const {
  if (unknown_ == UnknownKeys::ignored || !ok()) return;
  for (const auto& [key, value] : object_->items()) {
    if (std::ranges::contains(known, key)) continue;
    const std::string name = where_ + shortened(key, 100);
    return fail(bad_field(name, "unknown key " + quote_json(name) + ", expected " +
                                    suggest(key, {known.begin(), known.end()})));
  }
}

void JsonReader::wrong_type(std::string_view key, std::string_view expected) const {
  refuse(key, "must be " + std::string(expected) + ", got " +
                  (has(key) ? describe_type(*any(key)) : "nothing"));
}

void JsonReader::expect(bool holds, std::string_view key, std::string_view expected) const {
  if (holds || !ok()) return;
  if (!has(key) || !any(key)->is_string()) return wrong_type(key, expected);
  const auto& text = any(key)->get_ref<const std::string&>();
  refuse(key, "must be " + std::string(expected) + ", got " +
                  (text.empty() ? "an empty string" : quote_json(shortened(text, 200))));
}

void JsonReader::require(bool holds, std::string_view key, std::string_view expected) const {
  if (!holds) refuse(key, "is missing, expected " + std::string(expected));
}

void JsonReader::refuse(std::string_view key, std::string_view why) const {
  const std::string name = where_ + std::string(key);
  fail(bad_field(name, name + " " + std::string(why)));
}

void JsonReader::fail(Error error) const {
  if (ok()) *error_ = std::move(error);
}

}  // namespace dockherd
