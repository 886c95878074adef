// A service's specification, decoded once. Pure.
#pragma once

#include <functional>
#include <set>

#include "model/port_config.hpp"
#include "model/service_extensions.hpp"
#include "model/service_settings.hpp"
#include "model/task_spec.hpp"

namespace dockherd::model {

struct Dependency {
  enum class Condition { started, healthy, completed };

  std::string service;
  Condition condition = Condition::started;
};

/// The members are derived from `body`, so change a specification only by with().
struct ServiceSpec {
  ServiceSpec() = default;
  /// `validated` has passed read_service_spec().
  explicit ServiceSpec(json validated);

  ServiceSpec with(const std::function<void(json& body)>& edit) const;

  /// Empty if the service has no such label.
  std::string label(std::string_view label_key) const;
  /// For labels that may be the containers' or the service's, such as those of routes.
  std::string task_label(std::string_view label_key) const;
  bool depends_on(const std::string& service) const;
  /// Whether it has a published port or a route.
  bool has_clients() const;
  bool is_replicated() const { return mode == "Replicated"; }

  json body;  ///< Swarm's ServiceSpec, with all that is only passed on to Docker. Null: no service.
  std::string name;
  std::string project;  ///< Or stack. Empty if it belongs to none.
  std::string key;      ///< Its name in the Compose file.
  std::string mode;     ///< "Replicated", "Global", "ReplicatedJob" or "GlobalJob".
  std::uint64_t force_update = 0;
  ServiceLabels labels;
  TaskSpec task;
  ServiceSettings settings;
  std::vector<Dependency> dependencies;
  std::vector<TaskMount> volumes;  ///< The named ones.
  std::vector<PortConfig> ports;
  std::set<std::string> files;    ///< "secret/NAME" and "config/NAME".
  std::set<std::string> bundles;  ///< The configs that hold its local files.
};

inline void to_json(json& value, const ServiceSpec& spec) {
  value = spec.body;
}
inline void from_json(const json& value, ServiceSpec& spec) {
  spec = ServiceSpec(value);
}

}  // namespace dockherd::model
