// The changes of a service's specification. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "agent/controllers/services/service.hpp"

namespace dockherd::agent {

/// Gives the service a specification, and begins an update if that needs other tasks. `now` is in
/// milliseconds since 1970.
void set_spec(Service& service, json spec, TaskRevision revision, std::int64_t now);

/// Goes back to the previous specification. Fails when there is none.
Result<void> roll_back(Service& service, std::string message, std::int64_t now);

/// Begins an update when a secret or a config has a later version than the tasks have.
void follow_files(Service& service, const std::map<std::string, std::int64_t>& versions,
                  std::int64_t now);

/// The ports of a specification, with a number for each that every host is to serve. One that
/// `before` has chosen is kept. `taken`: the services that have ports, by "8080/tcp".
Result<std::vector<model::PortConfig>> ports_of(const model::ServiceSpec& spec,
                                                const std::vector<model::PortConfig>& before,
                                                const std::map<std::string, std::string>& taken);

/// Makes `service` the new service `fresh`, which inherits the tasks that are still to be stopped
/// and the hosts of the volumes. Call set_spec() next.
void start_over(Service& service, const Service& fresh);

/// Counts the current revision as completed without running it.
void skip_run(Service& service, std::int64_t now);

/// After set_spec(): makes the update a rollback, which waits for no other service.
void mark_as_rollback(Service& service, std::string reason);

}  // namespace dockherd::agent
