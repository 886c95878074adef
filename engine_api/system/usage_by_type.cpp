#include "engine_api/system/usage_by_type.hpp"

#include <algorithm>
#include <cstdint>

#include "base/json_path.hpp"

namespace dockherd::engine_api {

namespace {

struct ItemUsage {
  bool is_active = false;
  std::uint64_t size = 0;
  std::uint64_t shared = 0;  ///< The part that stays when the item is removed.
};

ItemUsage usage_of_image(const json& image) {
  return {member_at(image, {"Containers"}) != 0, amount_at(image, {"Size"}),
          amount_at(image, {"SharedSize"})};
}

ItemUsage usage_of_container(const json& container) {
  const std::string state = find_text(container, "State");
  return {state == "running" || state == "paused" || state == "restarting",
          amount_at(container, {"SizeRw"})};
}

ItemUsage usage_of_volume(const json& volume) {
  return {amount_at(volume, {"UsageData", "RefCount"}) > 0,
          amount_at(volume, {"UsageData", "Size"})};
}

ItemUsage usage_of_cache(const json& record) {
  const std::uint64_t size = amount_at(record, {"Size"});
  return {member_at(record, {"InUse"}) == true, size,
          member_at(record, {"Shared"}) == true ? size : 0};
}

struct UsageType {
  const char* list;
  const char* member;
  ItemUsage (*usage_of)(const json&);
};

constexpr UsageType usage_types[] = {{"Images", "ImageUsage", usage_of_image},
                                     {"Containers", "ContainerUsage", usage_of_container},
                                     {"Volumes", "VolumeUsage", usage_of_volume},
                                     {"BuildCache", "BuildCacheUsage", usage_of_cache}};

json sum_of_items(const json& items, const UsageType& type) {
  std::uint64_t active = 0, size = 0, reclaimable = 0;
  for (const json& item : items) {
    const ItemUsage usage = type.usage_of(item);
    active += usage.is_active;
    size += usage.size;
    if (!usage.is_active) reclaimable += usage.size - std::min(usage.size, usage.shared);
  }
  return {{"TotalCount", items.size()},
          {"ActiveCount", active},
          {"TotalSize", size},
          {"Reclaimable", reclaimable}};
}

}  // namespace

std::string with_usage_by_type(std::string_view answer, bool is_verbose) {
  const auto lists = parse_json(answer);
  if (!lists || !lists->is_object()) return std::string(answer);
  json all = is_verbose ? json::object() : *lists;
  for (const UsageType& type : usage_types) {
    const json& items = member_at(*lists, {type.list});
    if (!items.is_array()) continue;
    json& usage = all[type.member] = sum_of_items(items, type);
    // Images share layers.
    if (type.usage_of == usage_of_image) usage["TotalSize"] = amount_at(*lists, {"LayersSize"});
    if (is_verbose) usage["Items"] = items;
  }
  return dump_json(all) + "\n";
}

}  // namespace dockherd::engine_api
