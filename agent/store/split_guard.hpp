// Keeps the smaller side of a split from creating a record whose name the larger side
// may give away, too. Only one of the two would be left afterwards.
#pragma once

#include <string>

#include "agent/store/store.hpp"

namespace dockherd::agent {

/// Whether this agent is on the larger side of a split, or there is none. Adds the others to
/// `lost`.
bool is_on_larger_side(const Herd& herd, const Store& store, std::vector<std::string>& lost);

/// Passes when the record exists, as its own hosts decide then.
Result<void> may_create_record(const Herd& herd, const Store& store, const std::string& key);

/// The rule for jobs and clusters, which counts only the hosts that this agent has seen recently.
Result<void> may_create_workload(const Herd& herd, const Store& store, const std::string& key);

/// Like Store::change, but asks `may_create` each time the edit creates the record. An earlier
/// check is not enough, because this agent may not have noticed a split yet.
asio::awaitable<Result<void>> change_or_create(
    Herd& herd, Store& store, std::string key, RecordEdit edit,
    decltype(&may_create_record) may_create = &may_create_record);

}  // namespace dockherd::agent
