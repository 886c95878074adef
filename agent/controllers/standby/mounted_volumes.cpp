#include "agent/controllers/standby/mounted_volumes.hpp"

#include "agent/controllers/standby/volume_tools.hpp"
#include "agent/runtime/own_containers.hpp"
#include "base/move_names.hpp"
#include "base/project_labels.hpp"
#include "base/service_names.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::minutes tool_starts_within{1};

}  // namespace

std::set<std::string> volume_names(const VolumeGroup& group) {
  std::set<std::string> names;
  for (const auto& [name, volume] : group.volumes) names.insert(name);
  return names;
}

MountedVolumes::MountedVolumes(Herd& herd, const Daemons& daemons)
    : herd_(herd), daemons_(daemons) {
  herd.events.container_listed.connect(std::bind_front(&MountedVolumes::listed, this));
  herd.events.container_removed.connect(std::bind_front(&MountedVolumes::forget, this));
  herd.events.container_updated.connect([this](const std::string& id) {
    ++changes_;
    if (containers_.erase(id) > 0) changed.emit();
  });
  herd.events.volume_removed.connect([this](const std::string& name) {
    ++changes_;
    if (volumes_.erase(name) > 0) changed.emit();
  });
  herd.events.daemon_returned.connect([this] { volumes_.clear(); });
}

void MountedVolumes::forget(const std::string& id) {
  listed_as_.erase(id);
  containers_.erase(id);
  if (mounters_.erase(id) > 0) changed.emit();
}

/// An agent that ends between a helper's create and its start leaves it behind, and so may a
/// power cut.
asio::awaitable<void> MountedVolumes::remove_unless_it_runs(std::string id) {
  co_await herd_.clock.sleep_for(tool_starts_within);
  const HostDaemon own = daemons_.own();
  if (listed_as_.contains(id)) co_await own.discard(id);
}

void MountedVolumes::listed(const docker_client::ContainerSummary& summary) {
  const std::string name = summary.names.empty() ? "" : summary.names.front();
  if (name.starts_with(passing_tool_prefix) && !own_container(summary, name).is_managed) {
    if (summary.state == "running") return forget(summary.id);
    if (listed_as_.emplace(summary.id, "").second)
      herd_.tasks.spawn("unused helper", remove_unless_it_runs(summary.id));
    return;
  }
  if (!summary.raw.contains("\"volume\"")) return;
  const json entry = json_or_null(summary.raw);
  const OwnContainer own = own_container(summary, name);
  const std::string command = find_text(entry, "Command");
  if ((!own.is_managed && command.find("carrier ") != command.npos) ||
      is_from_before_failover(name, summary.id))
    return forget(summary.id);
  std::string now = summary.state + " " + name;
  for (const auto& [network, endpoint] : member_at(entry, {"NetworkSettings", "Networks"}).items())
    now += " " + network;
  if (std::exchange(listed_as_[summary.id], now) == now) return;
  auto labels = summary.labels;
  Mounter& mounter = mounters_[summary.id];
  const TimePoint last_ran = mounter.runs() ? herd_.clock.now() : mounter.last_ran;
  mounter = {summary.id, name, own.owner, summary.state, "", summary.created, {}};
  if (is_service_task(name, labels[swarm_task_label]) && labels.contains(service_task_label))
    mounter.service = labels[swarm_service_label];
  if (mounter.service.empty() && labels[compose_one_off_label] == "False")
    mounter.compose_service = labels[compose_service_label];
  for (const json& mount : member_at(entry, {"Mounts"})) {
    if (find_text(mount, "Type") == "volume")
      mounter.volumes[find_text(mount, "Name")] |= member_at(mount, {"RW"}) == true;
  }
  mounter.is_herds_own = !own.is_managed && command.starts_with("/dockherd-");
  mounter.is_of_a_job = own.is_task;
  mounter.is_on_the_move = serves_a_move(name, labels[move_label]) || is_leaving(name, summary.id);
  mounter.last_ran = last_ran;
  containers_.erase(summary.id);
  ++changes_;
  changed.emit();
}

std::vector<Mounter> MountedVolumes::of(const std::set<std::string>& volumes) const {
  std::vector<Mounter> found;
  for (const auto& [id, mounter] : mounters_) {
    if (std::ranges::any_of(mounter.volumes,
                            [&volumes](const auto& each) { return volumes.contains(each.first); }))
      found.push_back(mounter);
  }
  std::ranges::stable_sort(found, {}, &Mounter::created);
  return found;
}

std::vector<std::string> MountedVolumes::volumes_of(const std::string& container) const {
  std::vector<std::string> names;
  if (const auto mounter = mounters_.find(container); mounter != mounters_.end()) {
    for (const auto& [name, writes] : mounter->second.volumes) names.push_back(name);
  }
  return names;
}

std::vector<std::string> MountedVolumes::writers_of(const std::set<std::string>& volumes) const {
  std::vector<std::string> ids;
  const auto is_written = [&volumes](const auto& each) {
    return each.second && volumes.contains(each.first);
  };
  for (const auto& [id, mounter] : mounters_) {
    if (mounter.state == "running" && std::ranges::any_of(mounter.volumes, is_written))
      ids.push_back(id);
  }
  return ids;
}

asio::awaitable<Result<void>> MountedVolumes::catch_up() const {
  const auto list =
      co_await daemons_.hosts().own_list(true, herd_.clock.now() + herd_.settings.task_timeout);
  if (!list) co_return list.error();
  co_return Result<void>();
}

asio::awaitable<Result<json>> MountedVolumes::inspect_container(std::string id) {
  if (const auto known = containers_.find(id); known != containers_.end()) co_return known->second;
  const HostDaemon own = daemons_.own();
  const std::uint64_t changes = changes_;
  auto inspection = co_await own.inspect(id);
  if (inspection && changes == changes_ && mounters_.contains(id)) containers_[id] = *inspection;
  co_return inspection;
}

asio::awaitable<Result<json>> MountedVolumes::inspect_volume(std::string name) {
  if (const auto known = volumes_.find(name); known != volumes_.end()) co_return known->second;
  const HostDaemon own = daemons_.own();
  const std::uint64_t changes = changes_;
  auto inspection = co_await own.find("/volumes/" + docker_client::url_encode(name));
  if (inspection && changes == changes_ && !inspection->is_null()) volumes_[name] = *inspection;
  co_return inspection;
}

}  // namespace dockherd::agent
