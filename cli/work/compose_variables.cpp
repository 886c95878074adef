#include "cli/work/compose_variables.hpp"

#include <boost/algorithm/string/trim.hpp>

#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::cli {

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
  const std::string value = variables.contains(name) ? variables.at(name) : "";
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

/// Takes a quoted value off the front, up to the closing quote. A literal $ is returned as $$, so
/// that interpolate() keeps it.
Result<std::string> take_quoted(std::string_view& text) {
  const char quote = text[0];
  std::string value;
  for (std::size_t at = 1; at < text.size(); ++at) {
    char letter = text[at];
    if (letter == quote) {
      text.remove_prefix(at);
      return value;
    }
    const bool is_escaped =
        letter == '\\' && text.substr(at + 1, 1).find_first_of(quote == '"' ? "\"\\$nt" : "'") == 0;
    if (is_escaped) letter = text[++at] == 'n' ? '\n' : text[at] == 't' ? '\t' : text[at];
    value.append(letter == '$' && (is_escaped || quote == '\'') ? 2 : 1, letter);
  }
  return Error(errc::bad_request, "a quote is not closed");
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

Result<Variables> read_env_file(std::string_view text, Variables known,
                                std::set<std::string>& unset) {
  Variables read;
  for (; !text.empty(); text = halves_of(text, '\n').second) {
    const std::string_view line = halves_of(text, '\n').first;
    const auto words = split_at(halves_of(line, '=').first, " \t\r");
    if (words.empty() || words[0].starts_with('#')) continue;
    const std::string name(words.back());  // After "export".
    if (line.find('=') == line.npos) {
      if (known.contains(name)) read[name] = known[name];
      continue;
    }
    const std::string_view rest = halves_of(line, '=').second;
    Result<std::string> written = boost::trim_copy(std::string(rest.substr(0, rest.find(" #"))));
    if (written->find_first_of("\"'") == 0)
      written = take_quoted(text = text.substr(text.find(written->front(), line.find('='))));
    const auto value = written ? interpolate(*written, known, unset) : written;
    if (!value) return Error(errc::bad_request, name + ": " + value.error().message);
    known.emplace(name, read[name] = *value);
  }
  return read;
}

}  // namespace dockherd::cli
