#include "agent/api/volume_rows.hpp"

#include "agent/controllers/standby/backup_plan.hpp"
#include "agent/controllers/standby/failover_plan.hpp"
#include "agent/controllers/standby/stranded_group.hpp"
#include "agent/controllers/standby/volume_places.hpp"
#include "base/durations.hpp"
#include "base/object_text.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

void place_volume_row(json& row, const std::vector<std::string>& holders,
                      const placement::VolumeHome& home,
                      const std::map<std::string, engine_api::VolumeUsages>& usages) {
  std::vector<std::string> mounted, filled;
  std::int64_t size = -1;
  for (const std::string& host : holders) {
    const auto known = usages.find(host);
    if (known == usages.end() || !known->second.contains(row["name"])) continue;
    const engine_api::VolumeUsage& usage = known->second.at(row["name"]);
    if (usage.is_mounted) mounted.push_back(host);
    if (usage.bytes > 0) filled.push_back(host);
    if (usage.bytes > 0 || home.host.empty() || host == home.host || usage.is_mounted)
      size = std::max<std::int64_t>(size, 0) + std::max<std::int64_t>(usage.bytes, 0);
  }
  std::vector<std::string> hosts = mounted.empty() ? filled : mounted;
  if (hosts.empty()) hosts = home.host.empty() ? holders : std::vector{home.host};
  row.update({{"host", join(hosts, ",")}, {"in_use", !mounted.empty()}});
  if (size >= 0) row["size"] = size;
}

json standby_row(const StandbyHost& standby, const GroupSight& sight, json& problems) {
  StandbyReport report;
  if (sight.status && sight.status->standbys.contains(standby.host))
    report = sight.status->standbys.at(standby.host);
  if (const auto copy = sight.copies.find(standby.host);
      copy != sight.copies.end() && copy->second.moment != CopyMoment()) {
    report.age = copy->second.age;
    report.size = copy->second.size;
  }
  const bool has_copy = report.age >= 0 || standby.is_whole;
  const char* const state = !sight.status && report.age >= 0           ? "waiting"
                            : standby.is_late                          ? "late"
                            : !standby.is_whole || report.lacks_images ? "copying"
                            : report.age < 0                           ? "unknown"
                                                                       : "current";
  const std::string subject = "its standby on " + standby.host;
  if (standby.is_late && sight.status) {
    const std::string age = report.age < 0 ? "" : " by " + duration_text(std::llround(report.age));
    problems.push_back(subject + (has_copy ? " is behind" + age : " has no complete copy") +
                       (report.error.empty() ? "" : ": " + report.error));
  }
  if (!report.warning.empty()) problems.push_back(subject + ": " + report.warning);
  json row = report;
  row.erase("warning");
  row.erase("lacks_images");
  row.update({{"host", standby.host}, {"state", state}});
  // Scripts wait for an age, but a failover refuses a first copy until the record has it.
  if (report.age < 0 || (sight.status && !standby.is_whole)) row["age"] = nullptr;
  return row;
}

json backup_row(const GroupSight& sight, json& problems) {
  const KnownGroup& group = sight.group;
  const std::int64_t overdue = overdue_backup(group, group.wanted, sight.now);
  const bool has_failed = group.backup.attempted > group.backup.succeeded;
  if (!group.backup.error.empty())
    problems.push_back((has_failed ? "its backup has failed: " : "") + group.backup.error);
  if (overdue != 0)
    problems.push_back("its backup is overdue by " + duration_text(sight.now - overdue));
  const char* const state = sight.status && sight.status->is_backing_up ? "running"
                            : has_failed                                ? "failed"
                            : overdue != 0                              ? "overdue"
                            : group.backup.succeeded == 0               ? "pending"
                                                                        : "current";
  return {{"schedule", group.wanted.backup},
          {"state", state},
          {"last", group.backup.succeeded},
          {"snapshot", group.backup.snapshot},
          {"next", next_backup_attempt(group, group.wanted)}};
}

/// What will happen, or what the user can do, while the primary does not answer.
std::string failover_advice(const std::string& name, const GroupSight& sight) {
  const KnownGroup& group = sight.group;
  if (is_stranded(group,
                  [&sight](const std::string& host) { return sight.forgotten.contains(host); }))
    return ", and no copy is left in the herd. To restore a backup, run: dockherd volume restore " +
           name + "; or start with an empty volume: dockherd volume label " + name +
           " dockherd.standby=0 dockherd.backup=off";
  if (group.standbys.empty()) return "";
  std::string by_hand = ". To start from its standby copy, run: dockherd failover " + name;
  if (sight.is_primary_away && sight.copies.empty())
    by_hand.insert(0, ". No standby answers either. If none returns, restore a backup");
  if (group.failover_after == 0 || !sight.is_primary_away) return by_hand;
  const auto choice = choose_copy(group, {sight.copies, sight.forgotten, "", true});
  if (!choice)
    return ". There is no automatic failover, because " + choice.error().message +
           (choose_copy(group, {sight.copies, sight.forgotten}) ? by_hand : "");
  return ". It fails over automatically once most hosts have not heard from that host for " +
         duration_text(group.failover_after) + ". To do so now: dockherd failover " + name;
}

void add_group_problems(const std::string& name, const GroupSight& sight, json& problems) {
  const KnownGroup& group = sight.group;
  if (!sight.status)
    problems.push_back("its host " + group.primary + " does not answer" +
                       failover_advice(name, sight));
  for (const std::string& problem :
       sight.status ? sight.status->problems : std::vector<std::string>())
    problems.push_back(problem);
  if (group.wanted.fails_over_itself && group.record->hosts.size() < replicas_of_a_record)
    problems.push_back("it cannot fail over automatically, because that needs three hosts");
  for (const auto& [volume, known] : group.volumes) {
    const auto own = placement::read_volume_policy(known.policy);
    if (own && !own->backup.empty() &&
        (own->backup != group.wanted.backup || own->secret != group.wanted.secret))
      problems.push_back("the backup labels of " + volume +
                         " are ignored, because it is backed up with " + group.names() +
                         ": give all of them the same schedule and secret");
  }
  for (const std::string& missing : missing_partners(group)) {
    if (group.wanted.standbys > 0) problems.push_back(missing);
  }
  for (const GroupContainer& container : group.containers) {
    if (group.wanted.standbys > 0 && !container.folders.empty())
      problems.push_back(container.name + " mounts " + join(container.folders) +
                         " of its host, of which the standby has no copy");
  }
}

}  // namespace

json empty_volume_row(const std::string& name) {
  return {{"name", name},
          {"host", ""},
          {"size", nullptr},
          {"owner", ""},
          {"driver", "local"},
          {"in_use", false},
          {"labels", json::object()},
          {"standbys", json::array()},
          {"problems", json::array()}};
}

std::map<std::string, json> plain_volume_rows(
    const std::vector<engine_api::HostAnswer>& lists,
    const std::map<std::string, engine_api::VolumeUsages>& usages) {
  std::map<std::string, json> rows;
  std::map<std::string, std::vector<std::string>> holders;
  std::map<std::string, placement::VolumeHome> homes;
  for (const engine_api::HostAnswer& list : lists) {
    for (const std::string_view text : elements_in(slice_at(list.body, {"Volumes"}))) {
      const json volume = json_or_null(text);
      const std::string name = find_text(volume, "Name");
      if (name.starts_with(home_record_prefix))
        homes[name.substr(home_record_prefix.size())].take_newer(engine_api::recorded_home(volume));
      if (is_own_volume(name)) continue;
      auto labels = labels_in(member_at(volume, {"Labels"}));
      homes[name].take_newer(placement::read_home(labels[std::string(placement::home_label)]));
      json& row = rows.try_emplace(name, empty_volume_row(name)).first->second;
      row.update({{"owner", labels[std::string(trust::owner_label)]},
                  {"driver", find_text(volume, "Driver")},
                  {"labels", placement::policy_labels_in(labels)}});
      if (labels.contains(placement::kept_label)) row["kept"] = labels[placement::kept_label];
      if (!placement::is_shared_volume(find_text(volume, "Scope"), find_member(volume, "Options")))
        holders[name].push_back(list.hostname);
    }
  }
  for (const auto& [name, hosts] : holders)
    place_volume_row(rows[name], hosts, homes[name], usages);
  return rows;
}

void add_group_to_row(json& row, const std::string& volume, const GroupSight& sight) {
  const KnownGroup& group = sight.group;
  if (row.is_null()) row = empty_volume_row(volume);
  const auto& labels = group.volumes.at(volume).labels;
  // Not the owner of a namesake on another host. A cluster's files have the cluster's.
  if (!is_own_volume(volume)) row["owner"] = owner_in_labels(labels);
  json problems = json::array(), former = json::array(), containers = json::array();
  add_group_problems(row["name"], sight, problems);
  const bool is_measured = sight.are_sizes_new && sight.status && row["size"] > 0;
  for (const StandbyHost& standby : group.standbys) {
    const json& added = row["standbys"].emplace_back(standby_row(standby, sight, problems));
    if (!is_measured && group.volumes.size() == 1 && added["size"] > 0) row["size"] = added["size"];
  }
  for (const FormerHost& each : group.former) {
    if (!sight.forgotten.contains(each.host)) former.push_back(each.host);
  }
  for (const GroupContainer& each : group.containers) containers.push_back(each.name);
  const bool is_failing_over = group.is_promoting || !group.to_start.empty();
  row.update({{"host", group.primary},
              {"in_use", !group.containers.empty()},
              {"labels", group.volumes.at(volume).policy},
              {"group", volume_names(group)},
              {"containers", std::move(containers)},
              {"services", sight.status ? json(sight.status->services) : json::array()},
              {"former", std::move(former)},
              {"failover", group.failover_after > 0 ? "auto" : "manual"},
              {"state", !sight.status || sight.status->has_lost_volumes ? "unavailable"
                        : is_failing_over                               ? "failing over"
                        : !group.moving_to.empty()                      ? "moving"
                                                                        : "available"}});
  if (!group.wanted.backup.empty()) row["backup"] = backup_row(sight, problems);
  row["problems"] = std::move(problems);
}

json leftover_row(const std::string& host, const CopyNote& copy) {
  VolumeGroup group;
  group.id = copy.id;
  json row = empty_volume_row(group.copy_volume());
  row["host"] = host;
  row["problems"].push_back("it is a standby's copy of " + copy.volumes +
                            ", of which the herd has no record. If it is not needed, run on " +
                            host + ": docker ps -aq -f volume=" + group.copy_volume() +
                            " | xargs -r docker rm -f; docker volume rm " + group.copy_volume());
  return row;
}

}  // namespace dockherd::agent
