// Amounts of what hosts have and containers take: reserved, used, requested, offered or free. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace dockherd {

struct Resources {
  std::int64_t memory_bytes = 0;
  std::int64_t nano_cpus = 0;  ///< 1,000,000,000 are one CPU.
  std::int64_t containers = 0;
  std::int64_t disk_bytes = 0;
  std::int64_t gpus = 0;
  std::int64_t task_slots = 0;  ///< For tasks of jobs; 1,000,000,000 are one slot.

  bool operator==(const Resources&) const = default;
};

/// On overflow the sum is the largest number: several requests that are each too large for any host
/// must not add up to a small one.
Resources sum(const Resources& a, const Resources& b);

/// Amounts may become negative.
Resources difference(const Resources& a, const Resources& b);

/// The larger one of each amount.
Resources larger(const Resources& a, const Resources& b);

/// What `free` has too little of for `need`, as "memory"; empty when it fits.
std::string_view lacking(const Resources& free, const Resources& need);

}  // namespace dockherd
