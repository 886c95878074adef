#include "agent/problems/cgroup_reader.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <fstream>

#include "base/split.hpp"

namespace dockherd::agent {

namespace {

namespace fs = std::filesystem;

constexpr int max_cgroup_depth = 3;

/// With the cgroupfs driver, and with systemd's.
std::array<std::string, 2> cgroup_names_of(const std::string& container) {
  return {container, "docker-" + container + ".scope"};
}

/// Adds up the numbers that follow `key`, as in "usage_usec 12" and "8:0 rbytes=512 wbytes=0". An
/// empty key stands for a file with one number.
std::optional<std::int64_t> cgroup_counter(const fs::path& file, std::string_view key = "") {
  std::ifstream words(file);
  if (!words) return std::nullopt;
  std::int64_t sum = 0;
  for (std::string word, before; words >> word; before = word) {
    const auto [name, value] = halves_of(word, '=');
    if (before == key) sum += std::max<std::int64_t>(digits_of(word), 0);
    if (name == key) sum += std::max<std::int64_t>(digits_of(value), 0);
  }
  return sum;
}

std::optional<ContainerLoad> read_cgroup_2(const fs::path& cgroup) {
  const auto memory = cgroup_counter(cgroup / "memory.current"),
             cache = cgroup_counter(cgroup / "memory.stat", "inactive_file"),
             cpu = cgroup_counter(cgroup / "cpu.stat", "usage_usec");
  if (!memory || !cache || !cpu) return std::nullopt;
  return ContainerLoad{*cpu / 1'000, *memory - std::min(*memory, *cache),
                       cgroup_counter(cgroup / "io.stat", "rbytes").value_or(0) +
                           cgroup_counter(cgroup / "io.stat", "wbytes").value_or(0)};
}

std::optional<ContainerLoad> read_cgroup_1(const fs::path& root, const fs::path& cgroup) {
  const auto memory = cgroup_counter(root / "memory" / cgroup / "memory.usage_in_bytes"),
             cache =
                 cgroup_counter(root / "memory" / cgroup / "memory.stat", "total_inactive_file"),
             cpu = cgroup_counter(root / "cpuacct" / cgroup / "cpuacct.usage");
  if (!memory || !cache || !cpu) return std::nullopt;
  const fs::path io = root / "blkio" / cgroup / "blkio.throttle.io_service_bytes_recursive";
  return ContainerLoad{
      *cpu / 1'000'000, *memory - std::min(*memory, *cache),
      cgroup_counter(io, "Read").value_or(0) + cgroup_counter(io, "Write").value_or(0)};
}

}  // namespace

void CgroupReader::find_parent(const std::string& container) {
  std::error_code failure;
  is_version_2_ = fs::exists(root_ / "cgroup.controllers", failure);
  const fs::path top = is_version_2_ ? root_ : root_ / "memory";
  const auto names = cgroup_names_of(container);
  for (fs::recursive_directory_iterator
           each(top, fs::directory_options::skip_permission_denied, failure),
       end;
       each != end; each.increment(failure)) {
    if (each.depth() == max_cgroup_depth) each.disable_recursion_pending();
    if (!std::ranges::contains(names, each->path().filename().native())) continue;
    parent_ = each->path().parent_path().lexically_relative(top);
    return;
  }
}

std::optional<ContainerLoad> CgroupReader::read(const std::string& container) {
  // A search reads thousands of entries, so it is repeated less and less often.
  if (!parent_ && std::has_single_bit(++misses_)) find_parent(container);
  if (!parent_) return std::nullopt;
  for (const std::string& name : cgroup_names_of(container)) {
    const auto load = is_version_2_ ? read_cgroup_2(root_ / *parent_ / name)
                                    : read_cgroup_1(root_, *parent_ / name);
    if (load) return load;
  }
  return std::nullopt;
}

}  // namespace dockherd::agent
