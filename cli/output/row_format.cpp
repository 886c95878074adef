#include "cli/output/row_format.hpp"

#include <algorithm>
#include <cctype>

#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view label_field = "Label";

std::string_view without_blanks(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

/// "\t" and "\n" as typed in a shell's quotes.
std::string unescaped(std::string_view text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char next = at + 1 < text.size() ? text[at + 1] : '\0';
    const bool escape = text[at] == '\\' && (next == 't' || next == 'n');
    plain += !escape ? text[at] : next == 't' ? '\t' : '\n';
    if (escape) ++at;
  }
  return plain;
}

std::string in_case(std::string text, int (*convert)(int)) {
  std::transform(text.begin(), text.end(), text.begin(), [convert](char c) {
    return static_cast<char>(convert(static_cast<unsigned char>(c)));
  });
  return text;
}

/// By a path such as "IPAM.Driver"; null when it is not there.
const json& field_at(const json& row, std::string_view path) {
  const json* found = &row;
  for (const std::string_view key : split_at(path, ".")) found = &member(*found, key);
  return *found;
}

Error wrong_format(const std::string& what) {
  return {errc::bad_request, "--format: " + what};
}

}  // namespace

std::string value_text(const json& value) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_null()) return "";
  if (!value.is_structured()) return dump_json(value);
  std::vector<std::string> items;
  for (const auto& [key, item] : value.items()) {
    items.push_back(value.is_array() ? value_text(item) : key + "=" + value_text(item));
  }
  return join(items, value.is_array() ? ", " : ",");
}

Result<RowFormat::Piece> RowFormat::parse_action(std::string_view action,
                                                 std::span<const std::string_view> fields) {
  const std::string shown = "{{" + std::string(action) + "}}";
  action = without_blanks(action);
  Piece piece;
  for (const auto& [word, function] :
       {std::pair<std::string_view, Function>{"json ", Function::json},
        {"upper ", Function::upper},
        {"lower ", Function::lower}}) {
    if (!action.starts_with(word)) continue;
    piece.function = function;
    action = without_blanks(action.substr(word.size()));
    break;
  }
  if (!action.starts_with('.')) {
    return wrong_format(shown +
                        " is not understood, expected {{.FIELD}}, {{json .FIELD}}, "
                        "{{upper .FIELD}}, {{lower .FIELD}} or {{.Label \"KEY\"}}");
  }
  action.remove_prefix(1);
  const auto space = action.find(' ');
  if (action.substr(0, space) == label_field && space != std::string_view::npos &&
      std::ranges::contains(fields, "Labels")) {
    const std::string_view key = without_blanks(action.substr(space));
    if (key.size() < 2 || key.front() != '"' || key.back() != '"') {
      return wrong_format(shown + " must have the label in double quotes");
    }
    piece.function = Function::label;
    piece.field = "Labels";
    piece.label = std::string(key.substr(1, key.size() - 2));
    return piece;
  }
  piece.field = std::string(action);
  if (piece.field.empty() && piece.function == Function::text) piece.function = Function::json;
  const std::string_view outer = halves_of(action, '.').first;
  if (!action.empty() && !std::ranges::contains(fields, outer)) {
    return wrong_format("there is no field ." + std::string(outer) + ", expected " +
                        suggest(outer, {fields.begin(), fields.end()}));
  }
  return piece;
}

Result<RowFormat> RowFormat::parse(std::string_view text,
                                   std::span<const std::string_view> fields) {
  RowFormat format;
  if (text.find("{{") == text.npos) {
    return wrong_format("\"" + std::string(text) +
                        "\" has no field, expected json, table, or a template such as '{{." +
                        std::string(fields.empty() ? "" : fields.front()) + "}}'");
  }
  for (;;) {
    const auto open = text.find("{{");
    if (open == std::string_view::npos) break;
    const auto close = text.find("}}", open);
    if (close == std::string_view::npos) return wrong_format("a {{ has no }}");
    auto piece = parse_action(text.substr(open + 2, close - open - 2), fields);
    if (!piece) return piece.error();
    piece->literal = unescaped(text.substr(0, open));
    format.pieces_.push_back(std::move(*piece));
    text.remove_prefix(close + 2);
  }
  Piece rest;
  rest.literal = unescaped(text);
  rest.ends = true;
  format.pieces_.push_back(std::move(rest));
  return format;
}

std::string RowFormat::of(const json& row) const {
  std::string text;
  for (const Piece& piece : pieces_) {
    text += piece.literal;
    if (piece.ends) break;
    const json& value = field_at(row, piece.field);
    switch (piece.function) {
      case Function::text:
        text += printable(value_text(value));
        break;
      case Function::json:
        text += dump_json(value);
        break;
      case Function::upper:
        text += in_case(printable(value_text(value)), &std::toupper);
        break;
      case Function::lower:
        text += in_case(printable(value_text(value)), &std::tolower);
        break;
      case Function::label:
        if (value.is_object() && value.contains(piece.label)) {
          text += printable(value_text(value.at(piece.label)));
        }
        break;
    }
  }
  return text;
}

std::string RowFormat::head(const json& titles) const {
  std::string text;
  for (const Piece& piece : pieces_) {
    text += piece.literal;
    if (piece.ends) break;
    text += piece.label.empty() ? value_text(titles.value(piece.field, json())) : piece.label;
  }
  return text;
}

}  // namespace dockherd::cli
