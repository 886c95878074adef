#include "model/default_limits.hpp"

#include <algorithm>

namespace dockherd::model {

namespace {

constexpr std::int64_t default_nano_cpus = 500'000'000, default_memory = 512 << 20;
/// Docker's minimum.
constexpr std::int64_t fewest_nano_cpus = 10'000'000, least_memory = 6 << 20;

}  // namespace

json default_limits(const trust::Quota& quota, std::int64_t count) {
  json limits = json::object();
  if (quota.nano_cpus)
    limits["NanoCpus"] = std::clamp(*quota.nano_cpus / count / fewest_nano_cpus * fewest_nano_cpus,
                                    fewest_nano_cpus, default_nano_cpus);
  if (quota.memory_bytes)
    limits["Memory"] =
        std::clamp(*quota.memory_bytes / count >> 20 << 20, least_memory, default_memory);
  return limits;
}

}  // namespace dockherd::model
