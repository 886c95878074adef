#include "model/constraints.hpp"

#include <algorithm>

#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd::model {

bool is_label_key(std::string_view key) {
  return std::ranges::any_of(
      std::array{node_labels_key, engine_labels_key}, [key](std::string_view prefix) {
        return key.size() > prefix.size() && same_word(key.substr(0, prefix.size()), prefix);
      });
}

Result<Constraint> read_constraint(std::string_view text) {
  const auto refused = [text](const std::string& expected) {
    return bad_field("TaskTemplate.Placement.Constraints",
                     "the constraint " + quote_json(shortened(text, 120)) + " must " + expected);
  };
  const std::size_t at = std::min(text.find("=="), text.find("!="));
  if (at == text.npos || trimmed(text.substr(at + 2)).empty())
    return refused("be KEY==VALUE or KEY!=VALUE");
  Constraint constraint{std::string(trimmed(text.substr(0, at))),
                        std::string(trimmed(text.substr(at + 2))), text[at] == '!'};
  if (is_label_key(constraint.key)) return constraint;
  constraint.key = lower_case(constraint.key);
  const std::vector<std::string_view> keys{
      "node.hostname", "node.id", "node.ip", "node.role", "node.platform.os", "node.platform.arch"};
  if (!std::ranges::contains(keys, constraint.key))
    return refused("be about node.labels.NAME, engine.labels.NAME or " +
                   suggest(constraint.key, keys));
  if (constraint.key == "node.role" && !same_word(constraint.value, "manager") &&
      !same_word(constraint.value, "worker"))
    return refused("name the role manager or worker");
  return constraint;
}

}  // namespace dockherd::model
