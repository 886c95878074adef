#include "model/placeholders.hpp"

#include <optional>

#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::model {

namespace {

/// Nothing for an expression that is not understood.
std::optional<std::string> placeholder_value(std::string_view expression,
                                             const PlaceholderValues& values) {
  if (const auto words = split_at(expression, " ");
      words.size() == 3 && words[0] == "index" && words[1] == ".Service.Labels" &&
      words[2].size() > 2 && words[2].starts_with('"') && words[2].ends_with('"')) {
    const auto label =
        values.service_labels.find(std::string(words[2].substr(1, words[2].size() - 2)));
    return label == values.service_labels.end() ? "" : label->second;
  }
  if (expression == R"("{{")") return "{{";
  if (expression == ".Service.ID") return values.service_id;
  if (expression == ".Service.Name") return values.service_name;
  if (expression == ".Node.ID") return values.node_id;
  if (expression == ".Node.Hostname") return values.hostname;
  if (expression == ".Node.Platform.OS") return values.system;
  if (expression == ".Node.Platform.Architecture") return values.architecture;
  if (expression == ".Task.ID") return values.task_id;
  if (expression == ".Task.Name") return values.task_name;
  if (expression == ".Task.Slot") return values.slot;
  return std::nullopt;
}

/// Fails with the text that is not understood.
Result<std::string> expanded(std::string_view text, const PlaceholderValues& values) {
  std::string result;
  for (std::size_t begin = 0; (begin = text.find("{{")) != text.npos;) {
    const std::size_t end = text.find("}}", begin);
    const auto value =
        end == text.npos
            ? std::nullopt
            : placeholder_value(trimmed(text.substr(begin + 2, end - begin - 2)), values);
    if (!value) return Error(errc::bad_request, shortened(text.substr(begin), 60));
    result.append(text.substr(0, begin)).append(*value);
    text.remove_prefix(end + 2);
  }
  return result.append(text);
}

}  // namespace

Result<void> check_placeholders(std::string_view text, const std::string& place) {
  if (text.find("{{") == text.npos) return {};
  const std::map<std::string, std::string> no_labels;
  const auto checked = expanded(text, {no_labels});
  if (checked) return {};
  return bad_field(place, place + " has " + quote_json(checked.error().message) +
                              ", and may have only placeholders such as {{.Service.Name}}, "
                              "{{.Node.Hostname}} and {{.Task.Slot}}");
}

std::string expand_placeholders(std::string_view text, const PlaceholderValues& values) {
  auto result = expanded(text, values);
  return result ? *std::move(result) : std::string(text);
}

std::string as_plain_text(std::string_view text) {
  std::string escaped;
  for (std::size_t at = 0; (at = text.find("{{")) != text.npos; text.remove_prefix(at + 2))
    escaped.append(text.substr(0, at)).append(R"({{"{{"}})");
  return escaped.append(text);
}

bool differs_within_a_slot(std::string_view text) {
  return text.find("{{") != text.npos &&
         (text.find(".Node.") != text.npos || text.find(".Task.ID") != text.npos ||
          text.find(".Task.Name") != text.npos);
}

}  // namespace dockherd::model
