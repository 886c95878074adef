// Makes a cluster's card of a request, or changes the one that is there: the verbs create-cluster,
// up, scale-cluster and extend-cluster.
#pragma once

#include "agent/controllers/workloads/cluster.hpp"
#include "agent/controllers/workloads/fields.hpp"
#include "agent/controllers/workloads/work_parts.hpp"

namespace dockherd::agent {

asio::awaitable<Result<void>> set_up_cluster(const WorkParts& parts, WorkVerb verb,
                                             trust::Principal caller);
asio::awaitable<Result<void>> scale_cluster(const WorkParts& parts, Cluster cluster,
                                            Fields& fields);
asio::awaitable<Result<void>> extend_cluster(const WorkParts& parts, Cluster cluster,
                                             Fields& fields, trust::Principal caller);

}  // namespace dockherd::agent
