#include "base/log_line.hpp"

#include <algorithm>
#include <array>

#include "base/json_reader.hpp"

namespace dockherd {

namespace {

/// Members that every line has; a pair must not replace them.
constexpr std::array<std::string_view, 4> own_members{"time", "level", "logger", "message"};

bool is_key(std::string_view word) {
  const auto fits = [](char c) { return (c >= 'a' && c <= 'z') || c == '_'; };
  return !word.empty() && std::ranges::all_of(word, fits) &&
         !std::ranges::contains(own_members, word);
}

bool goes_to_the_end(std::string_view key) {
  return key == "error" || key == "reason";
}

/// The position after the closing quote of the string at `at`; npos when it does not end.
std::size_t end_of_quoted(std::string_view text, std::size_t at) {
  for (std::size_t i = at + 1; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      return i + 1;
    }
  }
  return text.npos;
}

/// The text in the quotes, with the dots of a value that was cut. A value that is no JSON string is
/// returned as it is.
std::string unquoted(std::string_view value) {
  if (!value.starts_with('"')) return std::string(value);
  const std::size_t end = end_of_quoted(value, 0);
  if (end == value.npos) return std::string(value);
  const auto text = parse_json(value.substr(0, end));
  if (!text || !text->is_string()) return std::string(value);
  return text->get<std::string>() + std::string(value.substr(end));
}

}  // namespace

LogLine split_log_line(std::string_view text) {
  LogLine line;
  line.message = text;
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t begin = at;
    std::size_t end = std::min(text.find(' ', at), text.size());
    const std::size_t equals = text.find('=', at);
    const std::string_view key =
        equals < end ? text.substr(begin, equals - begin) : std::string_view();
    if (is_key(key)) {
      const std::size_t value = equals + 1;
      const bool quoted = value < text.size() && text[value] == '"';
      if (quoted) end = std::min(text.find(' ', end_of_quoted(text, value)), text.size());
      if (goes_to_the_end(key) && !quoted) end = text.size();
      if (line.members.empty()) line.message = text.substr(0, begin);
      line.members.emplace_back(key, unquoted(text.substr(value, end - value)));
    } else {
      line.members.clear();
      line.message = text;
    }
    at = std::min(text.find_first_not_of(' ', end), text.size());
  }
  while (line.message.ends_with(' ')) line.message.remove_suffix(1);
  return line;
}

}  // namespace dockherd
