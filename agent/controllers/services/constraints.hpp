// Swarm mode's placement constraints, as "node.labels.zone==east". Pure.
#pragma once

#include <string>
#include <string_view>

#include "agent/controllers/services/service_host.hpp"
#include "base/error.hpp"

namespace dockherd::agent {

struct Constraint {
  std::string key, value;
  bool is_negated = false;

  std::string text() const { return key + (is_negated ? "!=" : "==") + value; }
  /// Values are compared without regard to case. Every host counts as a manager and as a worker.
  bool is_met_by(const ServiceHost& host) const;
};

Result<Constraint> read_constraint(std::string_view text);

/// Whether it is as "node.labels.zone" or "engine.labels.disk".
bool is_label_key(std::string_view key);
/// The host's value for the key of a constraint or a preference; empty when it has none.
std::string host_value(const ServiceHost& host, std::string_view key);

}  // namespace dockherd::agent
