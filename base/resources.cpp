#include "base/resources.hpp"

#include <algorithm>

#include <utility>
#include "base/object_text.hpp"

namespace dockherd {

namespace {

constexpr std::pair<std::int64_t Resources::*, std::string_view> resource_kinds[] = {
    {&Resources::gpus, "GPUs"},
    {&Resources::memory_bytes, "memory"},
    {&Resources::nano_cpus, "CPUs"},
    {&Resources::disk_bytes, "disk"},
    {&Resources::containers, "containers"},
    {&Resources::task_slots, "task slots"}};

template <typename Combine>
Resources combined(Resources a, const Resources& b, Combine combine) {
  for (const auto& [amount, name] : resource_kinds) a.*amount = combine(a.*amount, b.*amount);
  return a;
}

}  // namespace

Resources sum(const Resources& a, const Resources& b) {
  return combined(a, b, saturated_sum);
}

Resources difference(const Resources& a, const Resources& b) {
  return combined(a, b, [](std::int64_t x, std::int64_t y) { return saturated_sum(x, -y); });
}

Resources larger(const Resources& a, const Resources& b) {
  return combined(a, b, [](std::int64_t x, std::int64_t y) { return std::max(x, y); });
}

std::string_view lacking(const Resources& free, const Resources& need) {
  for (const auto& [amount, name] : resource_kinds) {
    if (need.*amount > 0 && need.*amount > free.*amount) return name;
  }
  return {};
}

}  // namespace dockherd
