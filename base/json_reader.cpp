#include "base/json_reader.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/large_json.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd {

namespace {

bool is_space(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

Error broken(std::size_t offset, const std::string& what) {
  return {errc::bad_request, "invalid JSON at byte " + std::to_string(offset) + ": " + what};
}

/// The library's message begins with its own error class; a person needs what follows.
std::string without_library_prefix(std::string_view what) {
  constexpr std::size_t longest = 300;  // It repeats the last token, which may be megabytes.
  const auto end = what.find("] ");
  return shortened(end == std::string_view::npos ? what : what.substr(end + 2), longest);
}

/// The position after the string that opens at `at`, or npos when it never closes.
std::size_t skip_string(std::string_view text, std::size_t at) {
  // This must be fast, for lists of a whole herd: find() looks at 32 bytes at once, a loop at one.
  for (at = text.find('"', at + 1); at != std::string_view::npos; at = text.find('"', at + 1)) {
    std::size_t backslashes = 0;
    while (text[at - 1 - backslashes] == '\\') ++backslashes;  // Ends at the opening quote.
    if (backslashes % 2 == 0) return at + 1;
  }
  return std::string_view::npos;
}

bool is_structural(char c) {
  return c == '"' || c == '{' || c == '}' || c == '[' || c == ']' || c == ',';
}

/// The position after the value that begins at `at`, or npos when brackets or quotes do not close.
std::size_t skip_value(std::string_view text, std::size_t at) {
  std::size_t depth = 0;
  while (at < text.size()) {
    const char c = text[at];
    if (!is_structural(c)) {
      ++at;
      continue;
    }
    if (c == '"') {
      at = skip_string(text, at);
      if (at == std::string_view::npos || depth == 0) return at;
      continue;
    }
    if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      if (depth == 0) return at;
      if (--depth == 0) return at + 1;
    } else if (depth == 0) {
      return at;
    }
    ++at;
  }
  return depth == 0 ? at : std::string_view::npos;
}

/// Follows a parser and notes the first key that is twice in one object.
class KeyWatch {
 public:
  explicit KeyWatch(std::string_view passed_on) : passed_on_(passed_on) {}

  void see(json::parse_event_t event, const json& value) {
    if (event == json::parse_event_t::object_start || event == json::parse_event_t::array_start) {
      open_.emplace_back();
    } else if (event == json::parse_event_t::object_end ||
               event == json::parse_event_t::array_end) {
      open_.pop_back();
    } else if (event == json::parse_event_t::key) {
      see_key(value.get_ref<const std::string&>());
    }
  }
  /// With its path, as "labels.app"; empty when there is none.
  const std::string& repeated() const { return repeated_; }

 private:
  struct Open {
    std::set<std::string> keys;  // Empty for a list.
    std::string last;
  };

  void see_key(const std::string& key) {
    const bool watched = open_.size() == 1 || passed_on_.empty() || open_[0].last != passed_on_;
    open_.back().last = key;
    if (!watched || open_.back().keys.insert(key).second || !repeated_.empty()) return;
    for (const Open& around : open_) {
      if (around.last.empty()) continue;
      if (!repeated_.empty()) repeated_ += '.';
      repeated_ += shortened(around.last, 100);
    }
  }

  std::string_view passed_on_;
  std::vector<Open> open_;
  std::string repeated_;
};

/// Counts the members of all objects in `value`. Recurses no deeper than the document nests.
std::size_t members_of(const json& value) {
  if (!value.is_structured()) return 0;
  std::size_t count = value.is_object() ? value.size() : 0;
  for (const json& item : value) count += members_of(item);
  return count;
}

/// Counts the members of all objects in `text`, which is valid JSON: each has one colon outside of
/// strings.
std::size_t members_in(std::string_view text) {
  std::size_t count = 0;
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] == '"') {
      at = skip_string(text, at);
    } else {
      count += text[at++] == ':' ? 1 : 0;
    }
  }
  return count;
}

}  // namespace

Result<void> check_json_depth(std::string_view text, std::size_t limit) {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    switch (text[at]) {
      case '"':
        at = skip_string(text, at);
        if (at == std::string_view::npos) return {};  // The parser will report it.
        --at;
        break;
      case '{':
      case '[':
        if (++depth > limit) {
          return broken(at, "nested deeper than " + std::to_string(limit) + " levels");
        }
        break;
      case '}':
      case ']':
        if (depth > 0) --depth;
        break;
      default:
        break;
    }
  }
  return {};
}

Result<json> parse_json(std::string_view text) {
  return parse_large_json(text, limits::json_bytes);
}

Result<json> parse_large_json(std::string_view text, std::size_t most_bytes) {
  if (text.size() > most_bytes) {
    return Error(errc::too_large, "JSON of " + std::to_string(text.size()) +
                                      " bytes, expected at most " + std::to_string(most_bytes));
  }
  // The library takes a NUL byte for the end of the text, whatever follows it.
  if (const auto nul = text.find('\0'); nul != std::string_view::npos) {
    return broken(nul, "a NUL byte");
  }
  if (auto depth = check_json_depth(text); !depth) return depth.error();
  try {
    return json::parse(text);
  } catch (const json::exception& error) {
    return Error(errc::bad_request, "invalid JSON: " + without_library_prefix(error.what()));
  }
}

Result<json> parse_json_strictly(std::string_view text, std::string_view passed_on) {
  auto document = parse_json(text);
  // The document has fewer members than the text only if a key was repeated. Only then is it worth
  // parsing again with KeyWatch, which costs as much as the first time.
  if (!document || members_of(*document) == members_in(text)) return document;
  KeyWatch watch(passed_on);
  document = json::parse(text, [&watch](int, json::parse_event_t event, const json& value) {
    watch.see(event, value);
    return true;
  });
  if (watch.repeated().empty()) return document;
  return bad_field(watch.repeated(), "the key " + quote_json(watch.repeated()) + " is given twice");
}

std::string dump_json(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string quote_json(std::string_view text) {
  // Nearly all quoted text is printable ASCII. Making a json value of it would cost ten times more.
  const bool plain = std::ranges::all_of(
      text, [](char c) { return c >= 0x20 && c < 0x7f && c != '"' && c != '\\'; });
  if (!plain) return dump_json(json(text));
  std::string quoted;
  quoted.reserve(text.size() + 2);
  return quoted.append(1, '"').append(text).append(1, '"');
}

std::string describe_type(const json& value) {
  switch (value.type()) {
    case json::value_t::null:
      return "null";
    case json::value_t::object:
      return "an object";
    case json::value_t::array:
      return "a list";
    case json::value_t::string:
      return "a string";
    case json::value_t::boolean:
      return value.get<bool>() ? "true" : "false";
    case json::value_t::number_float:
      return "the fraction " + value.dump();
    case json::value_t::number_integer:
    case json::value_t::number_unsigned:
      return "the number " + value.dump();
    default:
      return "something else";
  }
}

const json* find_member(const json& body, std::string_view name) {
  if (!body.is_object()) return nullptr;
  if (const auto exact = body.find(name); exact != body.end()) return &*exact;
  for (auto it = body.begin(); it != body.end(); ++it) {
    if (same_word(it.key(), name)) return &it.value();
  }
  return nullptr;
}

json* find_member(json& body, std::string_view name) {
  return const_cast<json*>(find_member(std::as_const(body), name));
}

std::string find_text(const json& body, std::string_view name) {
  const json* member = find_member(body, name);
  return member != nullptr && member->is_string() ? member->get<std::string>() : std::string();
}

Result<std::vector<JsonMember>> slice_json_object(std::string_view text) {
  std::vector<JsonMember> members;
  std::size_t at = 0;
  const auto skip_space = [&] {
    while (at < text.size() && is_space(text[at])) ++at;
  };
  skip_space();
  if (at >= text.size() || text[at] != '{') return broken(at, "expected '{'");
  ++at;
  skip_space();
  bool closed = at < text.size() && text[at] == '}';
  while (!closed) {
    if (at >= text.size() || text[at] != '"') return broken(at, "expected a key");
    const std::size_t key_end = skip_string(text, at);
    if (key_end == std::string_view::npos) return broken(at, "the key does not end");
    const std::string_view key = text.substr(at + 1, key_end - at - 2);
    at = key_end;
    skip_space();
    if (at >= text.size() || text[at] != ':') return broken(at, "expected ':'");
    ++at;
    skip_space();
    const std::size_t value_begin = at;
    at = skip_value(text, at);
    if (at == std::string_view::npos) return broken(value_begin, "the value does not end");
    std::size_t value_end = at;
    while (value_end > value_begin && is_space(text[value_end - 1])) --value_end;
    if (value_end == value_begin) return broken(value_begin, "expected a value");
    members.push_back({key, text.substr(value_begin, value_end - value_begin)});
    skip_space();
    if (at >= text.size()) return broken(at, "expected ',' or '}'");
    if (text[at] == '}') {
      closed = true;
    } else if (text[at] == ',') {
      ++at;
      skip_space();
    } else {
      return broken(at, "expected ',' or '}'");
    }
  }
  ++at;
  skip_space();
  if (at != text.size()) return broken(at, "something follows the object");
  return members;
}

Result<std::vector<std::string_view>> slice_json_array(std::string_view text) {
  std::vector<std::string_view> elements;
  std::size_t at = 0;
  const auto skip_space = [&] {
    while (at < text.size() && is_space(text[at])) ++at;
  };
  skip_space();
  if (at >= text.size() || text[at] != '[') return broken(at, "expected '['");
  ++at;
  skip_space();
  bool closed = at < text.size() && text[at] == ']';
  while (!closed) {
    const std::size_t begin = at;
    at = skip_value(text, at);
    if (at == std::string_view::npos) return broken(begin, "the element does not end");
    std::size_t end = at;
    while (end > begin && is_space(text[end - 1])) --end;
    if (end == begin) return broken(begin, "expected an element");
    elements.push_back(text.substr(begin, end - begin));
    skip_space();
    if (at >= text.size()) return broken(at, "expected ',' or ']'");
    if (text[at] != ']' && text[at] != ',') return broken(at, "expected ',' or ']'");
    closed = text[at] == ']';
    if (!closed) ++at;
    if (!closed) skip_space();
  }
  ++at;
  skip_space();
  if (at != text.size()) return broken(at, "something follows the list");
  return elements;
}

}  // namespace dockherd
