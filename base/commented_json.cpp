#include "base/commented_json.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

namespace dockherd {

namespace {

/// The position after the comment that begins at `at` ("//" or "/*"). A block comment that never
/// ends reaches to the end of the text; the parser then finds the document incomplete.
std::size_t end_of_comment(std::string_view text, std::size_t at) {
  if (text[at + 1] == '/') return std::min(text.find_first_of("\r\n", at), text.size());
  const std::size_t end = text.find("*/", at + 2);
  return end == text.npos ? text.size() : end + 2;
}

/// The position after the string that opens at `at`, or the end of the text.
std::size_t end_of_string(std::string_view text, std::size_t at) {
  for (++at; at < text.size(); ++at) {
    if (text[at] == '\\') {
      ++at;
    } else if (text[at] == '"') {
      return at + 1;
    }
  }
  return text.size();
}

/// `text` with every comment outside strings replaced by as many spaces; line breaks stay, so that
/// positions in messages are those of the file.
std::string blank_comments(std::string_view text) {
  std::string blanked(text);
  std::size_t at = 0;
  while (at < text.size()) {
    if (text[at] == '"') {
      at = end_of_string(text, at);
    } else if (text[at] == '/' && at + 1 < text.size() &&
               (text[at + 1] == '/' || text[at + 1] == '*')) {
      const std::size_t end = end_of_comment(text, at);
      for (; at < end; ++at)
        if (text[at] != '\n') blanked[at] = ' ';
    } else {
      ++at;
    }
  }
  return blanked;
}

/// Replaces the comma before the end of a list or an object by a space, in a text without comments.
/// A comma that follows no item stays, and the parser rejects it.
void blank_last_commas(std::string& text) {
  constexpr std::string_view space = " \t\r\n";
  constexpr std::string_view before_items = "[{,:";
  std::size_t comma = std::string::npos;  // After an item, with only space since.
  char last = '[';                        // The last character that is no space.
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    if (space.find(c) == space.npos) {
      if ((c == '}' || c == ']') && comma != std::string::npos) text[comma] = ' ';
      const bool ends_item = c == ',' && before_items.find(last) == before_items.npos;
      comma = ends_item ? at : std::string::npos;
      last = c;
    }
    at = c == '"' ? end_of_string(text, at) : at + 1;
  }
}

/// Spellings that can only mean one word of JSON. Both have the same length, so positions stay.
constexpr std::pair<std::string_view, std::string_view> misspellings[] = {
    {"True", "true"}, {"TRUE", "true"}, {"False", "false"}, {"FALSE", "false"},
    {"None", "null"}, {"Null", "null"}, {"NULL", "null"}};

std::size_t end_of_word(std::string_view text, std::size_t at) {
  const auto end = std::find_if(text.begin() + static_cast<std::ptrdiff_t>(at), text.end(),
                                [](unsigned char c) { return std::isalnum(c) == 0; });
  return static_cast<std::size_t>(end - text.begin());
}

/// Replaces those spellings, and no-break spaces, by what JSON allows, except in strings.
void respell(std::string& text) {
  constexpr std::string_view no_break_space = "\xC2\xA0";
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] == '"') {
      at = end_of_string(text, at);
    } else if (text.compare(at, no_break_space.size(), no_break_space) == 0) {
      text.replace(at, no_break_space.size(), no_break_space.size(), ' ');
    } else {
      const std::size_t end = std::max(end_of_word(text, at), at + 1);
      const std::string_view found = std::string_view(text).substr(at, end - at);
      const auto word = std::ranges::find_if(
          misspellings, [found](const auto& entry) { return entry.first == found; });
      if (word != std::end(misspellings)) text.replace(at, word->second.size(), word->second);
      at = end;
    }
  }
}

/// The first quotation mark that JSON does not allow, outside of strings. For text that is no JSON.
std::string_view wrong_quote(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    for (const std::string_view quote : {"'", "\u201C", "\u201D", "\u201E", "\u2018", "\u2019"}) {
      if (text.substr(at).starts_with(quote)) return quote;
    }
    at = text[at] == '"' ? end_of_string(text, at) : at + 1;
  }
  return {};
}

}  // namespace

Result<json> parse_commented_json(std::string_view text) {
  if (text.find_first_not_of(" \t\r\n") == text.npos) {
    return Error(errc::bad_request, "it is empty");
  }
  std::string plain = blank_comments(text);
  respell(plain);
  blank_last_commas(plain);
  auto document = parse_json_strictly(plain);
  if (document) return document;
  const std::string_view quote = wrong_quote(plain);
  if (quote.empty()) return document;
  Error error = document.error();
  error.message += "; JSON strings are quoted with \", not " + std::string(quote);
  return error;
}

bool has_comments(std::string_view text) {
  return blank_comments(text) != text;
}

}  // namespace dockherd
