// Whether a host meets a service's constraints. Pure.
#pragma once

#include "agent/controllers/services/service_host.hpp"
#include "model/constraints.hpp"

namespace dockherd::agent {

/// Values are compared without regard to case. Every host counts as a manager and as a worker.
bool meets_constraint(const ServiceHost& host, const model::Constraint& constraint);

/// The host's value for the key of a constraint or a preference; empty when it has none.
std::string host_value(const ServiceHost& host, std::string_view key);

}  // namespace dockherd::agent
