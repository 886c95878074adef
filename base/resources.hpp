// Memory, CPUs and containers of hosts, as amounts: reserved, used, requested or available. Pure.
#pragma once

#include <cstdint>

namespace dockherd {

struct Resources {
  std::int64_t memory_bytes = 0;
  std::int64_t nano_cpus = 0;  ///< 1,000,000,000 are one CPU.
  std::int64_t containers = 0;

  bool operator==(const Resources&) const = default;
};

/// On overflow the sum is the largest number: several requests that are each too large for any host
/// must not add up to a small one.
Resources sum(const Resources& a, const Resources& b);

/// The larger one of each amount.
Resources larger(const Resources& a, const Resources& b);

}  // namespace dockherd
