// Who owns a job or a cluster, and what they may ask for.
#pragma once

#include <cstdint>
#include <string>
#include "agent/controllers/workloads/editing.hpp"
#include "agent/store/agent_steps.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

/// The owner with their current rights; none for a user who has been removed. For objects that have
/// passed to the admins it is an admin without a name.
trust::Principal principal_of(const Herd& herd, const std::string& owner);
trust::Quota quota_of(const Herd& herd, const std::string& owner);

/// What one admin owns belongs to all admins.
bool is_same_owner(const Herd& herd, const std::string& one, const std::string& other);
bool may_see(const trust::Principal& caller, const Record& record);
/// Finds the caller's own by "sim", or anybody's by "sim.ann". `field` is for the error.
Result<RecordTable::Version> find_workload(const Store& store, const trust::Principal& caller,
                                           const std::string& prefix, const std::string& name,
                                           const std::string& field = "name");
/// The beginning of a row in a list. Its "name" is what the caller types.
json row_of(const Workload& work, const trust::Principal& caller);

/// Fails when the caller has `most` already, and on the smaller side of a split.
Result<Workload> new_workload(Herd& herd, const Store& store, const trust::Principal& caller,
                              const std::string& prefix, const std::string& name, std::size_t most);
/// A 409.
Error conflict(std::string message);

/// Refuses at once a create body that every host would refuse.
Result<void> check_container(const Herd& herd, const std::string& owner, json body);

}  // namespace dockherd::agent
