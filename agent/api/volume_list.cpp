#include "agent/api/volume_list.hpp"

#include "agent/controllers/standby/cluster_files.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "base/parallel.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/host_failures.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds longest_measuring{5}, group_status_timeout{2};
constexpr std::size_t groups_asked_at_once = 64;

json hosts_missing_in(const std::vector<engine_api::HostAnswer>& lists,
                      const std::vector<engine_api::LostHost>& lost) {
  json missing = json::array();
  for (const engine_api::HostAnswer& list : lists) {
    if (list.status != 200)
      missing.push_back(
          {{"dockerInstance", list.hostname}, {"error", engine_api::failure_of(list).message}});
  }
  for (const engine_api::LostHost& host : lost)
    missing.push_back({{"dockerInstance", host.name}, {"error", "lost: " + host.reason}});
  return missing;
}

}  // namespace

HostVolumeStatus VolumeList::own_status() const {
  HostVolumeStatus own{{}, copies_.leftovers()};
  for (const auto& [key, group] : book_.all()) {
    if (group->primary != herd_.settings.hostname || !herd_.own_status().daemon_up) continue;
    GroupStatus& status = own.groups[key];
    for (const StandbyHost& standby : group->standbys)
      status.standbys[standby.host] = replicator_.report(*group, standby.host);
    const std::set<std::string> volumes = volume_names(*group);
    const auto obstacle = book_.obstacle_to(std::vector(volumes.begin(), volumes.end()));
    const bool is_told = obstacle && (!obstacle->passes || !guard_.is_confirmed(*group)) &&
                         !guard_.is_suspended(*group);
    for (const std::string& problem : {is_told ? obstacle->why : "", replicator_.shortage(*group),
                                       takeover_.problem(*group), backups_.problem(*group)}) {
      if (!problem.empty()) status.problems.push_back(problem);
    }
    for (const Mounter& mounter : mounted_.of(volumes)) {
      if (mounter.runs() && !mounter.service.empty()) status.services.insert(mounter.service);
    }
    status.has_lost_volumes = guard_.has_lost_volumes(*group);
    status.is_backing_up = backups_.is_under_way(*group);
  }
  return own;
}

std::vector<herd_api::VolumeFigures> VolumeList::own_figures() const {
  std::vector<herd_api::VolumeFigures> all;
  for (const auto& [key, group] : book_.all()) {
    if (group->primary != herd_.settings.hostname || group->volumes.empty()) continue;
    herd_api::VolumeFigures& figures = all.emplace_back();
    figures.name = group->names();
    figures.owner = group->owner;
    figures.wanted_standbys = group->wanted.standbys;
    for (const StandbyHost& standby : group->standbys) {
      const StandbyReport report = replicator_.report(*group, standby.host);
      figures.standbys.push_back({standby.host, report.age, report.frozen, report.sent,
                                  standby.is_whole && !standby.is_late && !report.lacks_images});
    }
    figures.has_backups = !group->wanted.backup.empty();
    figures.last_backup = group->backup.succeeded;
    figures.has_backup_failed = group->backup.attempted > group->backup.succeeded;
    figures.is_backup_overdue = overdue_backup(*group, group->wanted, wall_seconds(herd_)) != 0;
  }
  return all;
}

asio::awaitable<void> VolumeList::measure(Duration sizes_for) {
  if (measured_ && herd_.clock.now() - *measured_ < sizes_for) co_return;
  measured_ = herd_.clock.now();
  const std::vector<engine_api::HerdNode> nodes = daemons_.hosts().nodes();
  auto usages = co_await engine_api::volume_usages(daemons_.api(), nodes,
                                                   herd_.clock.now() + longest_measuring);
  usages_.clear();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (usages[i]) usages_[nodes[i].view.name] = *std::move(usages[i]);
  }
}

asio::awaitable<void> VolumeList::ask_standbys(GroupVersion group,
                                               std::shared_ptr<CopiesByGroup> all) {
  std::set<std::string> hosts;
  for (const StandbyHost& standby : group->standbys) hosts.insert(standby.host);
  json question = reference_to(*group);
  question["operation"] = "copy";
  const auto answers =
      co_await ask_hosts(herd_, hosts, volume_step, std::move(question), longest_measuring);
  for (const auto& [host, answer] : answers) {
    if (auto copy = struct_from<CopyReport>(answer ? *answer : json(), "a copy"))
      (*all)[group->key()][host] = *copy;
  }
}

asio::awaitable<VolumeList::CopiesByGroup> VolumeList::copies_of(std::vector<GroupVersion> groups) {
  const auto all = std::make_shared<CopiesByGroup>();
  const IndexedTask ask = [this, groups, all](std::size_t index) {
    return ask_standbys(groups[index], all);
  };
  co_await for_each_index(herd_.tasks, "asking standbys", groups.size(), groups_asked_at_once, ask);
  co_return *all;
}

void VolumeList::add_clusters(std::map<std::string, json>& rows) const {
  for (const auto& record : store_.all(clusters_prefix)) {
    const auto cluster = body_of<Cluster>(*record);
    if (!cluster || cluster->deleted != 0 || cluster->home.empty()) continue;
    json& row = rows[home_volume_of(cluster->id)] =
        empty_volume_row(std::string(cluster_files_prefix) + cluster->name);
    row.update({{"host", cluster->home}, {"owner", cluster->owner}, {"in_use", true}});
  }
}

/// `answers` are the hosts' own_status().
asio::awaitable<void> VolumeList::add_groups(std::map<std::string, json>& rows, std::string only,
                                             StepAnswers answers, bool are_sizes_new) {
  std::map<std::string, HostVolumeStatus> statuses;
  for (const auto& [host, answer] : answers) {
    if (auto status = struct_from<HostVolumeStatus>(answer ? *answer : json(), "a status"))
      statuses[host] = *std::move(status);
    for (const CopyNote& copy : statuses[host].leftovers)
      rows[host + "/" + copy.id] = leftover_row(host, copy);
  }
  std::vector<GroupVersion> groups, unanswered;
  for (const auto& [key, group] : book_.all()) {
    if (!only.empty() && !group->volumes.contains(only)) continue;
    groups.push_back(group);
    if (!statuses[group->primary].groups.contains(key)) unanswered.push_back(group);
  }
  CopiesByGroup copies = co_await copies_of(std::move(unanswered));
  for (const GroupVersion& group : groups) {
    const std::string& key = group->key();
    GroupSight sight{*group, std::nullopt};
    sight.now = wall_seconds(herd_);
    if (statuses[group->primary].groups.contains(key))
      sight.status = statuses[group->primary].groups[key];
    sight.copies = std::move(copies[key]);
    sight.is_primary_away = herd_.nodes.named(group->primary).empty();
    sight.are_sizes_new = are_sizes_new;
    for (const std::string& host : {group->primary, group->moving_to}) {
      if (store_.is_forgotten(host)) sight.forgotten.insert(host);
    }
    for (const StandbyHost& standby : group->standbys) {
      if (store_.is_forgotten(standby.host)) sight.forgotten.insert(standby.host);
    }
    for (const FormerHost& former : group->former) {
      if (store_.is_forgotten(former.host)) sight.forgotten.insert(former.host);
    }
    // The record follows a removal a moment later.
    const bool has_all = sight.status && !sight.status->has_lost_volumes && !group->is_promoting;
    for (const auto& [name, volume] : group->volumes) {
      if (!has_all || rows.contains(name)) add_group_to_row(rows[name], name, sight);
    }
  }
}

asio::awaitable<json> VolumeList::list_groups() {
  std::map<std::string, json> rows;
  std::set<std::string> primaries;
  for (const auto& [key, group] : book_.all()) {
    primaries.insert(group->primary);
    for (const auto& [name, volume] : group->volumes) rows[name] = empty_volume_row(name);
  }
  if (rows.empty()) co_return json::array();
  add_clusters(rows);
  const json question{{"operation", "status"}};
  const auto answers =
      co_await ask_hosts(herd_, primaries, volume_step, question, group_status_timeout);
  co_await add_groups(rows, "", answers, false);
  json list = json::array();
  for (auto& [name, row] : rows) {
    if (row.contains("group")) list.push_back(std::move(row));
  }
  co_return list;
}

asio::awaitable<json> VolumeList::list(trust::Principal caller, std::string only,
                                       std::optional<Duration> sizes_for) {
  engine_api::ApiContext& api = daemons_.api();
  const json filters{{"name", json::array({only})}};
  const engine_api::NodeCall call(
      "GET", only.empty() ? "/volumes"
                          : "/volumes?filters=" + docker_client::url_encode(dump_json(filters)));
  const auto lists = co_await engine_api::call_all(api, call, api.task_deadline());
  if (sizes_for) co_await measure(*sizes_for);
  const json question{{"operation", "status"}};
  const auto answers = co_await ask_hosts(herd_, working_hosts(herd_), volume_step, question,
                                          herd_.settings.task_timeout);
  std::map<std::string, json> rows = plain_volume_rows(lists, usages_);
  add_clusters(rows);
  co_await add_groups(rows, only, answers, sizes_for == Duration());
  json answer{{"volumes", json::array()}};
  for (auto& [name, row] : rows) {
    if ((!only.empty() && name != only) ||
        (caller.role == trust::Role::operator_ && row["owner"] != caller.name))
      continue;
    row["labels"].update(book_.labels_set_for(name));
    answer["volumes"].push_back(std::move(row));
  }
  answer["missing"] = hosts_missing_in(lists, daemons_.hosts().lost_hosts());
  co_return answer;
}

}  // namespace dockherd::agent
