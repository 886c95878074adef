// Whether a service runs as its specification says. Pure.
#pragma once

#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/start_order.hpp"
#include "model/project_status.hpp"

namespace dockherd::agent {

/// A service that `must_complete`, such as a migration, is not ready while it runs.
model::ServiceStatus status_of_service(const Service& service, const ServiceHosts& hosts,
                                       const SeeTask& seen, bool must_complete);

/// The names of the services that the specification shows to run to completion: its own if it is a
/// job, and those whose completion it waits for.
std::set<std::string> one_off_services_in(const model::ServiceSpec& spec);

}  // namespace dockherd::agent
