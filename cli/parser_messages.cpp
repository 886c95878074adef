#include "cli/parser_messages.hpp"

#include <optional>
#include <vector>

#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::cli {

namespace {

using Captures = std::vector<std::string>;

/// What the stars in `pattern` stand for in `text`; nothing when it does not match.
std::optional<Captures> captures_of(std::string_view text, std::string_view pattern) {
  const auto [head, rest] = halves_of(pattern, '*');
  if (!text.starts_with(head)) return std::nullopt;
  text.remove_prefix(head.size());
  Captures captures;
  for (const std::string_view literal : split_at(rest, "*")) {
    const std::size_t at = text.find(literal);
    if (at == text.npos) return std::nullopt;
    captures.emplace_back(text.substr(0, at));
    text.remove_prefix(at + literal.size());
  }
  if (pattern.ends_with('*')) captures.emplace_back(text);
  return captures;
}

}  // namespace

std::string in_words(const std::string& message) {
  // All options that are converted are numbers or flags.
  if (const auto c = captures_of(message, "Could not convert: * = *"))
    return c->at(0) + " must be a number, got " + quote_json(c->at(1));
  if (const auto c = captures_of(message, "*: * not in {*}")) {
    return c->at(0) + " is " + quote_json(c->at(1)) + ", expected " +
           suggest(c->at(1), split_at(c->at(2), ","));
  }
  for (const char* pattern :
       {"*: Value * not in range [* - *]", "*: Value * not in range * to *"}) {
    if (const auto c = captures_of(message, pattern))
      return c->at(0) + " must be a number from " + c->at(2) + " to " + c->at(3) + ", got " +
             quote_json(c->at(1));
  }
  if (const auto c = captures_of(message, "*: At Most * required"))
    return c->at(0) + " may be given only once";
  if (const auto c = captures_of(message, "*: At least * required"))
    return c->at(0) + " must be given at least " + c->at(1) + " times";
  if (const auto c = captures_of(message, "*: * required * missing"))
    return c->at(0) + " needs a value";
  if (const auto c = captures_of(message, "*: File does not exist: *"))
    return c->at(0) + ": there is no file " + c->at(1);
  if (const auto c = captures_of(message, "*: File is actually a directory: *"))
    return c->at(0) + " must be a file, and " + c->at(1) + " is a directory";
  if (const auto c = captures_of(message, "* is required")) return c->at(0) + " is missing";
  return message;
}

}  // namespace dockherd::cli
