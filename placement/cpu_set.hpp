// Which of a host's CPUs a container gets for itself. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd::placement {

using CpuSet = std::set<int>;

/// "0-3,8", as Docker and the kernel write it. Empty when it is not understood.
CpuSet read_cpu_set(std::string_view text);
std::string cpu_set_text(const CpuSet& cpus);

/// The CPUs that the herd has left to a container. Labels cannot be changed, so the text itself
/// shows that no user has set it: it names its first CPU twice, "0,0,1".
std::string leftover_text(const CpuSet& cpus);
bool is_leftover(std::string_view text);

struct Core {
  int socket = 0;
  CpuSet cpus;  ///< Its threads.
};

/// Whole free cores with at least so many CPUs, of one socket where they fit. The first core stays
/// for everybody else. Empty: there are too few.
CpuSet choose_cores(const std::vector<Core>& cores, const CpuSet& taken, std::int64_t nano_cpus);

}  // namespace dockherd::placement
