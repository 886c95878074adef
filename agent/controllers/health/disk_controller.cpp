#include "agent/controllers/health/disk_controller.hpp"

#include "agent/runtime/own_containers.hpp"
#include "base/json_path.hpp"
#include "engine_api/system/node_rows.hpp"

namespace dockherd::agent {

asio::awaitable<void> DiskKeeper::look() {
  const std::map<std::string, Ward> wards = wards_.all();
  const std::set<std::string> warned = std::exchange(beyond_, {});
  std::optional<Result<VolumeSizes>> volumes;
  for (const auto& [id, ward] : wards) {
    const std::int64_t limit = ward.care.disk_bytes;
    if (limit == 0 || !ward.runs || stopping_.contains(id)) continue;
    const auto usage = co_await usage_of(id, volumes);
    if (!usage) {
      if (warned.contains(id)) beyond_.insert(id);
      wards_.warn(id, "disk", "it cannot be measured: " + usage.error().message);
      continue;
    }
    const auto used = static_cast<std::int64_t>(*usage);
    const std::string text =
        engine_api::size_text(used) + " of " + engine_api::size_text(limit) + " are used";
    if (used <= limit || ward.care.only_warns) {
      wards_.warn(id, "disk", used > limit / 10 * 9 ? text : "");
    } else if (!warned.contains(id)) {
      beyond_.insert(id);
      wards_.warn(id, "disk", text + ": it is stopped at the next look");
    } else {
      stopping_.insert(id);
      parts_.herd.tasks.spawn("disk limit", stop(id, text));
    }
  }
}

/// `volumes` is read when it is first needed.
asio::awaitable<Result<std::uint64_t>> DiskKeeper::usage_of(
    std::string id, std::optional<Result<VolumeSizes>>& volumes) {
  const HostDaemon own(parts_);
  const auto inspection = co_await own.find("/containers/" + id + "/json?size=1");
  if (!inspection) co_return inspection.error();
  std::uint64_t bytes = amount_at(*inspection, {"SizeRw"});
  std::set<std::string> names;
  for (const json& mount : member_at(*inspection, {"Mounts"})) {
    if (find_text(mount, "Type") == "volume" && member_at(mount, {"RW"}) == true)
      names.insert(find_text(mount, "Name"));
  }
  for (const std::string& name : names) {
    if (!volumes) volumes = co_await own.volume_sizes();
    if (!*volumes) co_return volumes->error();
    bytes += (**volumes)[name];
  }
  co_return bytes;
}

asio::awaitable<void> DiskKeeper::stop(std::string id, std::string usage) {
  const auto done = co_await act_on(parts_, id, ContainerAction::stop);
  wards_.warn(
      id, "disk",
      usage + (done ? ": it was stopped" : ", and its stop has failed: " + done.error().message));
  stopping_.erase(id);
}

}  // namespace dockherd::agent
