#include "compose/variables.hpp"

#include <algorithm>

#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::compose {

namespace {

constexpr std::string_view name_letters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
constexpr int deepest_default = 16;
constexpr std::size_t longest_value = 1u << 20;

/// `text` begins with the opening one.
std::size_t closing_brace(std::string_view text) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size() && depth < deepest_default; ++at) {
    depth += text[at] == '{';
    if (text[at] == '}' && --depth == 0) return at;
  }
  return text.npos;
}

/// Of "NAME" or "NAME:-default".
Result<std::string> variable_value(std::string_view expression, const Variables& variables,
                                   std::set<std::string>& unset) {
  const std::string name(expression.substr(0, expression.find_first_not_of(name_letters)));
  std::string value = variables.contains(name) ? variables.at(name) : "";
  std::string_view rest = expression.substr(name.size());
  const bool is_set = rest.starts_with(':') ? !value.empty() : variables.contains(name);
  if (rest.empty() && !is_set) unset.insert(name);
  if (rest.empty() && !name.empty()) return value;
  if (rest.starts_with(':')) rest.remove_prefix(1);
  if (name.empty() || rest.find_first_of("-+?") != 0)
    return Error(errc::bad_request,
                 "${" + shortened(expression, 60) + "} is not understood; $$ is a plain $");
  if (rest[0] == '?' && !is_set)
    return Error(errc::bad_request,
                 "the variable " + name + " must be set: " + std::string(rest.substr(1)));
  return is_set == (rest[0] == '+') ? interpolate(rest.substr(1), variables, unset) : value;
}

/// What a backslash and this letter mean between double quotes; empty when they mean themselves.
std::string unescaped(char letter) {
  constexpr std::string_view written = "abfnrtv\\", meant = "\a\b\f\n\r\t\v\\";
  if (letter == '$') return "$$";
  const std::size_t at = written.find(letter);
  return at == written.npos ? "" : std::string(1, meant[at]);
}

/// Takes a quoted value off the front, with its quotes. A literal $ is returned as $$, so that
/// interpolate() keeps it.
Result<std::string> take_quoted(std::string_view& text) {
  const char quote = text[0];
  std::string value;
  for (std::size_t at = 1; at < text.size(); ++at) {
    const char letter = text[at], next = at + 1 < text.size() ? text[at + 1] : '\0';
    if (letter == quote) {
      text.remove_prefix(at + 1);
      return value;
    }
    if (letter == '\\' && next == quote) {
      value += text[++at];
    } else if (letter == '\\' && quote == '"' && !unescaped(next).empty()) {
      value += unescaped(text[++at]);
    } else if (letter == '\\' && next == '\\') {
      value.append(2, text[++at]);
    } else {
      value.append(letter == '$' && quote == '\'' ? 2 : 1, letter);
    }
  }
  return Error(errc::bad_request, "a quote is not closed");
}

Result<std::string> take_value(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  if (text.starts_with('"') || text.starts_with('\'')) return take_quoted(text);
  const std::string_view line = halves_of(text, '\n').first;
  text.remove_prefix(line.size());
  return std::string(trimmed(line.substr(0, line.find(" #"))));
}

/// Takes one variable off the front. `all` has `known` and what has been read.
Result<void> take_variable(std::string_view& text, const Variables& known, Variables& all,
                           Variables& read, std::set<std::string>& unset) {
  const std::size_t end = std::min(text.find_first_of("=:\n"), text.size());
  auto words = split_at(text.substr(0, end), " \t\r");
  if (words.size() == 2 && words.front() == "export") words.erase(words.begin());
  if (words.size() != 1) return Error(errc::bad_request, "it must be NAME=VALUE");
  const std::string name(words.front());
  const bool has_value = end < text.size() && text[end] != '\n';
  text.remove_prefix(has_value ? end + 1 : end);
  if (!has_value) {
    if (known.contains(name)) read[name] = known.at(name);
    return {};
  }
  const auto written = take_value(text);
  const auto value = written ? interpolate(*written, all, unset) : written;
  if (!value) return Error(errc::bad_request, name + ": " + value.error().message);
  read[name] = *value;
  if (!known.contains(name)) all[name] = *value;
  return {};
}

}  // namespace

Result<std::string> interpolate(std::string_view text, const Variables& variables,
                                std::set<std::string>& unset) {
  std::string result;
  for (std::size_t at = 0; (at = text.find('$')) != text.npos;) {
    result += text.substr(0, at);
    text.remove_prefix(at + 1);
    const bool is_braced = text.starts_with('{');
    const std::size_t end = is_braced ? closing_brace(text)
                                      : std::min(text.find_first_not_of(name_letters), text.size());
    if (end == text.npos)
      return Error(errc::bad_request, "$" + shortened(text, 60) + " lacks its }");
    if (end == 0 || digits_of(text.substr(0, 1)) >= 0) {
      result += '$';
      if (text.starts_with('$')) text.remove_prefix(1);
      continue;
    }
    auto value =
        variable_value(is_braced ? text.substr(1, end - 1) : text.substr(0, end), variables, unset);
    if (!value) return value.error();
    result += *value;
    if (result.size() > longest_value)
      return Error(errc::bad_request, "a value must have less than 1 MiB");
    text.remove_prefix(is_braced ? end + 1 : end);
  }
  return result.append(text);
}

Result<void> read_env_file(std::string_view text, const Variables& known, Variables& read,
                           std::set<std::string>& unset) {
  Variables all = known;
  all.insert(read.begin(), read.end());
  for (std::string_view rest = text;;) {
    rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
    if (rest.empty()) return {};
    const std::string_view before = text.substr(0, text.size() - rest.size());
    if (rest.starts_with('#')) {
      rest = halves_of(rest, '\n').second;
    } else if (auto taken = take_variable(rest, known, all, read, unset); !taken) {
      return Error(errc::bad_request, std::to_string(std::ranges::count(before, '\n') + 1) + ": " +
                                          taken.error().message);
    }
  }
}

void read_raw_env_file(std::string_view text, const Variables& known, Variables& read) {
  for (std::string_view line : split_at(text, "\r\n")) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
    if (line.empty() || line.starts_with('#')) continue;
    const std::string name(halves_of(line, '=').first);
    if (name != line) {
      read[name] = halves_of(line, '=').second;
    } else if (known.contains(name)) {
      read[name] = known.at(name);
    }
  }
}

}  // namespace dockherd::compose
