#include "agent/controllers/services/constraints.hpp"

#include <algorithm>

#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "engine_api/images/architecture.hpp"
#include "engine_api/networks/borrowed_address.hpp"

namespace dockherd::agent {

namespace {

constexpr std::string_view node_labels_key = "node.labels.", engine_labels_key = "engine.labels.";

}  // namespace

bool is_label_key(std::string_view key) {
  return std::ranges::any_of(
      std::array{node_labels_key, engine_labels_key}, [key](std::string_view prefix) {
        return key.size() > prefix.size() && same_word(key.substr(0, prefix.size()), prefix);
      });
}

std::string host_value(const ServiceHost& host, std::string_view key) {
  if (is_label_key(key)) {
    const bool is_of_node = lower_case(key).starts_with(node_labels_key);
    const auto& labels = is_of_node ? host.labels : host.engine_labels;
    const auto found = labels.find(
        std::string(key.substr((is_of_node ? node_labels_key : engine_labels_key).size())));
    return found == labels.end() ? "" : found->second;
  }
  if (key == "node.id") return host.id;
  if (key == "node.hostname") return host.name;
  if (key == "node.ip") return host.address;
  if (key == "node.platform.os") return host.system;
  return key == "node.platform.arch" ? host.architecture : "";
}

bool Constraint::is_met_by(const ServiceHost& host) const {
  if (key == "node.role") return true;
  const std::string own = host_value(host, key);
  bool is_equal = same_word(own, value);
  if (key == "node.platform.arch")
    is_equal = is_equal || engine_api::image_architecture(own) == value;
  if (key == "node.ip") {
    const auto subnet = engine_api::parse_subnet(value);
    is_equal = is_equal || (subnet && engine_api::is_in_subnet(*subnet, own));
  }
  return is_equal != is_negated;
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
  if (std::ranges::count(keys, constraint.key) == 0)
    return refused("be about node.labels.NAME, engine.labels.NAME or " +
                   suggest(constraint.key, keys));
  if (constraint.key == "node.role" && !same_word(constraint.value, "manager") &&
      !same_word(constraint.value, "worker"))
    return refused("name the role manager or worker");
  return constraint;
}

}  // namespace dockherd::agent
