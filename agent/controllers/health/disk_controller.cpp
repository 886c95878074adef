#include "agent/controllers/health/disk_controller.hpp"

#include "agent/runtime/own_containers.hpp"
#include "base/json_path.hpp"
#include "base/size_text.hpp"

namespace dockherd::agent {

DiskStep plan_disk_step(const placement::LimitLabels& policy, std::int64_t used, bool was_over) {
  if (used > policy.disk_bytes && !policy.only_warns)
    return was_over ? DiskStep::stop : DiskStep::last_warning;
  return used > policy.disk_bytes / 10 * 9 ? DiskStep::warn : DiskStep::none;
}

DiskController::DiskController(Herd& herd, const OwnContainers& own_containers,
                               MonitoredContainers& monitored, ControlLoop& loop)
    : herd_(herd), own_containers_(own_containers), monitored_(monitored), loop_(loop) {
  loop.add_for_host("disk", herd.settings.disk_interval,
                    [this] { loop_.begin("disk", measure()); });
}

asio::awaitable<Result<void>> DiskController::measure() {
  const TimePoint began = herd_.clock.now();
  const std::map<std::string, MonitoredContainer> monitored = monitored_.all();
  const std::set<std::string> warned = std::exchange(beyond_, {});
  const HostDaemon own = own_containers_.daemon();
  std::optional<Result<VolumeSizes>> volumes;
  for (const auto& [id, container] : monitored) {
    const std::int64_t limit = container.policy.disk_bytes;
    if (limit == 0 || !container.runs || !loop_.is_free("disk/" + id)) continue;
    const auto inspection = co_await own.find("/containers/" + id + "/json?size=1");
    // It may have been stopped while others were measured. The warning then says why, and stays.
    if (inspection && member_at(*inspection, {"State", "Running"}) == false) continue;
    const auto usage = co_await usage_of(inspection, volumes);
    if (!usage) {
      if (warned.contains(id)) beyond_.insert(id);
      monitored_.warn(id, fault_kinds::disk, "it cannot be measured: " + usage.error().message);
      continue;
    }
    const auto used = static_cast<std::int64_t>(*usage);
    const std::string text = size_text(used) + " of " + size_text(limit) + " are used";
    const DiskStep step = plan_disk_step(container.policy, used, warned.contains(id));
    if (step == DiskStep::stop) {
      loop_.begin("disk/" + id, stop(id, text));
    } else if (step == DiskStep::last_warning) {
      beyond_.insert(id);
      monitored_.warn(id, fault_kinds::disk, text + ": it will be stopped at the next check");
    } else {
      monitored_.warn(id, fault_kinds::disk, step == DiskStep::warn ? text : "");
    }
  }
  // Pause for three times as long as measuring took, so that a slow disk is not kept busy.
  co_await herd_.clock.sleep_for(3 * (herd_.clock.now() - began));
  co_return Result<void>();
}

/// `volumes` is read when it is first needed.
asio::awaitable<Result<std::uint64_t>> DiskController::usage_of(
    const Result<json>& inspection, std::optional<Result<VolumeSizes>>& volumes) {
  const HostDaemon own = own_containers_.daemon();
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

asio::awaitable<Result<void>> DiskController::stop(std::string id, std::string usage) {
  const auto done = co_await own_containers_.act_on(id, ContainerOperation::stop);
  monitored_.warn(
      id, fault_kinds::disk,
      usage + (done ? ": it was stopped" : ", and stopping it failed: " + done.error().message));
  co_return done;
}

}  // namespace dockherd::agent
