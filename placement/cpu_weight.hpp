// With `--cpu-shares 2`, Classic Swarm's users mean two CPUs, but daemons read a weight. This
// translates the one into the other. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd::placement {

/// A label for the number of CPUs that a container asked for by its shares, which are a weight
/// after the translation.
inline constexpr const char* cpus_label = "dockherd.cpus";

/// If CpuShares in a create body are a number of CPUs, replaces them by the weight for a host with
/// `host_cpus`, where all CPUs together weigh 1024, as in Classic Swarm. The number is kept in the
/// label. Any other body stays as it is.
void give_cpu_weight(json& body, std::int64_t host_cpus);

/// The number of CPUs that `shares` were translated from on this host; else `shares`. `label`: the
/// container's cpus_label, or empty. After `docker update` they have nothing to do with it.
std::int64_t shares_as_asked(std::int64_t shares, std::string_view label, std::int64_t host_cpus);

/// Takes the translation back in the body of a container that was created on this host.
void restore_cpu_shares(json& body, std::int64_t host_cpus);

}  // namespace dockherd::placement
