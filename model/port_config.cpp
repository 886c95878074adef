#include "model/port_config.hpp"

#include "base/json_path.hpp"

namespace dockherd::model {

void to_json(json& value, const PortConfig& port) {
  value = {{"Protocol", port.protocol},
           {"TargetPort", port.target},
           {"PublishMode", port.is_ingress ? "ingress" : "host"}};
  if (!port.name.empty()) value["Name"] = port.name;
  if (port.published != 0) value["PublishedPort"] = port.published;
}

void from_json(const json& value, PortConfig& port) {
  port = {find_text(value, "Name"), find_text(value, "Protocol"), amount_at(value, {"TargetPort"}),
          amount_at(value, {"PublishedPort"}), find_text(value, "PublishMode") != "host"};
}

}  // namespace dockherd::model
