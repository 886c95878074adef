#include "agent/controllers/services/host_match.hpp"

#include "base/text.hpp"
#include "base/words.hpp"
#include "engine_api/images/architecture.hpp"
#include "engine_api/networks/borrowed_address.hpp"

namespace dockherd::agent {

std::string host_value(const ServiceHost& host, std::string_view key) {
  if (model::is_label_key(key)) {
    const bool is_of_node = lower_case(key).starts_with(model::node_labels_key);
    const auto& labels = is_of_node ? host.labels : host.engine_labels;
    const auto found = labels.find(std::string(
        key.substr((is_of_node ? model::node_labels_key : model::engine_labels_key).size())));
    return found == labels.end() ? "" : found->second;
  }
  if (key == "node.id") return host.id;
  if (key == "node.hostname") return host.name;
  if (key == "node.ip") return host.address;
  if (key == "node.platform.os") return host.system;
  return key == "node.platform.arch" ? host.architecture : "";
}

bool meets_constraint(const ServiceHost& host, const model::Constraint& constraint) {
  const auto& [key, value, is_negated] = constraint;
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

}  // namespace dockherd::agent
