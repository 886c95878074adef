// Finds in daemons' answers who owns a thing, by its label dockherd.owner, and narrows these
// answers for callers who may see only their own things. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "engine_api/herd/docker_routes.hpp"
#include "engine_api/herd/host_answer.hpp"

namespace dockherd::engine_api {

/// The owner in "Labels" of an object as daemons list it, or in "Config.Labels" of an inspection;
/// empty when it is nobody's.
std::string owner_of(std::string_view object);

/// Whether some host has the thing, and all hosts that have it say that it is `owner`'s.
bool is_owned(const std::vector<HostAnswer>& answers, const std::string& owner);

/// The list with only `owner`'s things, and with the networks that are everybody's. Text that is no
/// list becomes an empty list.
std::string only_owned(std::string_view list, const std::string& owner);

/// The answers to GET /volumes and GET /system/df, with their lists narrowed in the same way.
std::string volumes_of(std::string_view answer, const std::string& owner);
std::string disk_usage_of(std::string_view answer, const std::string& owner);

/// A network's inspection, whose "Containers" are only those in `ids`.
std::string with_containers(std::string_view network, const std::set<std::string>& ids);

/// The query with its filters narrowed to what has the owner's label. Fails with bad_request when
/// the filters are not understood.
Result<Query> narrowed(const Query& query, const std::string& owner);

/// Docker's error for an unknown container, without "host/": for callers who may not know more.
std::string no_such_container(std::string_view reference);

}  // namespace dockherd::engine_api
