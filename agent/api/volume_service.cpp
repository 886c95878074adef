#include "agent/api/volume_service.hpp"

#include <algorithm>

#include "agent/controllers/services/service.hpp"
#include "agent/controllers/standby/cluster_files.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "agent/controllers/workloads/fields.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/state/older_hosts.hpp"
#include "agent/store/split_guard.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "placement/schedule.hpp"

namespace dockherd::agent {

namespace {

constexpr std::string_view volume_actions[] = {"list-volumes",  "label-volume",   "failover",
                                               "backup-volume", "list-snapshots", "restore-volume",
                                               "wait-volume"};

/// It may have been removed or scaled down while its host was lost.
bool wants_replicas(const Store& store, const std::string& name) {
  const auto record = store.find(services_prefix + name);
  return record != nullptr && member_at(record->body, {"is_removed"}) != true &&
         amount_at(record->body, {"spec", "Mode", "Replicated", "Replicas"}) > 0;
}

json failover_answer(const Store& store, const KnownGroup& group, const FailoverChoice& choice) {
  json containers = json::array();
  std::set<std::string> services;
  for (const GroupContainer& container : group.containers) {
    if (container.runs && wants_replicas(store, container.service))
      services.insert(container.service);
    if (!container.image.empty())
      containers.push_back(container.service.empty() ? container.name : container.service);
  }
  // Clients follow the first one, and an operator's list has no anonymous volumes.
  const std::set<std::string> names = volume_names(group);
  std::vector<std::string> volumes(names.begin(), names.end());
  std::stable_partition(volumes.begin(), volumes.end(), std::not_fn(is_anonymous_volume));
  return {{"volumes", volumes},   {"from", group.primary},
          {"to", choice.host},    {"containers", std::move(containers)},
          {"services", services}, {"notes", failover_notes(group, choice)}};
}

/// Turns PROJECT/NAME, as other commands take it, into Docker's name PROJECT_NAME.
std::string with_project_prefix(std::string name) {
  if (const auto slash = name.find('/'); slash != name.npos) name[slash] = '_';
  return name;
}

}  // namespace

Error no_such_volume(const std::string& name) {
  return Error(errc::not_found,
               "there is no volume " + quote_json(shortened(name, 120)) +
                   ": see dockherd volume ls. For a project's volume, use PROJECT/NAME")
      .at_field("name");
}

bool VolumeService::serves(const WorkloadAction& action) {
  return std::ranges::contains(volume_actions, action.operation) ||
         (action.operation == "work" && find_text(action.fields, "step") == volume_step);
}

std::string VolumeService::volume_called(const std::string& name,
                                         const trust::Principal& caller) const {
  if (!name.starts_with(cluster_files_prefix)) return with_project_prefix(name);
  const auto cluster =
      find_workload(store_, caller, clusters_prefix, name.substr(cluster_files_prefix.size()));
  return cluster ? home_volume_of(find_text((*cluster)->body, "id")) : name;
}

asio::awaitable<json> VolumeService::row_of_volume(std::string volume, trust::Principal caller) {
  if (!is_plain_name(volume)) co_return json();
  // Only the daemons' sizes tell where a volume without a record is mounted.
  std::optional<Duration> sizes_for;
  if (!book_.with_volume(volume)) sizes_for = Duration();
  json rows = co_await list_.list(std::move(caller), std::move(volume), sizes_for);
  co_return rows["volumes"][0];
}

Result<GroupVersion> VolumeService::group_called(const std::string& name,
                                                 const trust::Principal& caller) const {
  GroupVersion group = book_.with_volume(volume_called(name, caller));
  const auto is_called_so = [&name](const GroupContainer& each) {
    return each.name == name || each.service == with_project_prefix(name);
  };
  for (const auto& [key, each] : book_.all()) {
    if (group == nullptr && std::ranges::any_of(each->containers, is_called_so)) group = each;
  }
  std::vector<std::string> similar;
  for (const auto& [key, each] : book_.all()) {
    for (const auto& [volume, known] : each->volumes) {
      if (volume.ends_with("_" + name) && may_see(caller, *each->record)) similar.push_back(volume);
    }
  }
  // A Compose file's name for it, if only one project has that.
  if (group == nullptr && similar.size() == 1) group = book_.with_volume(similar.front());
  if (group != nullptr && !group->volumes.empty() && may_see(caller, *group->record)) return group;
  if (similar.size() > 1)
    return Error(errc::ambiguous, name + " may mean " + shortened(join(similar), 200))
        .at_field("name");
  return Error(errc::not_found, "no volume, container or service " +
                                    quote_json(shortened(name, 120)) +
                                    " has a standby: see dockherd volume ls. For a project's "
                                    "service, use PROJECT/NAME")
      .at_field("name");
}

asio::awaitable<Result<json>> VolumeService::label(json fields, trust::Principal caller) {
  const std::string name = find_text(fields, "name"), volume = volume_called(name, caller);
  const json& changes = member_at(fields, {"labels"});
  const json row = co_await row_of_volume(volume, caller);
  if (row.is_null()) co_return no_such_volume(name);
  if (!changes.is_object() || changes.empty())
    co_return bad_field("labels", R"(labels must be an object as {"dockherd.standby": "1"})");
  const GroupVersion group = book_.with_volume(volume);
  auto labels = book_.labels_set_for(volume), all = labels_in(row["labels"]);
  for (const auto& [key, value] : changes.items()) {
    const std::string text = value.is_string() ? value.get<std::string>() : dump_json(value);
    if (placement::policy_labels_in({{key, text}}).empty())
      co_return bad_field("labels",
                          "only the labels of standbys, failover and backups can be changed, got " +
                              quote_json(shortened(key, 80)));
    if (value.is_null() && labels.erase(key) == 0)
      co_return bad_field("labels", key + " was not set by this command: give it another value");
    if (value.is_null()) all.erase(key);
    if (!value.is_null()) all[key] = labels[key] = text;
  }
  // The record follows the last change a moment later, so the row may have what was taken back.
  const placement::VolumeLabels given = group != nullptr ? group->volumes.at(volume).given : all;
  const auto check = [&](placement::VolumeLabels set) -> Result<void> {
    all = std::move(set);
    all.insert(given.begin(), given.end());
    if (auto policy = placement::read_volume_policy(all); !policy) return policy.error();
    return {};
  };
  if (auto valid = check(labels); !valid) co_return valid.error();
  const std::string key = volume_labels_prefix + volume;
  if (auto may = may_create_record(herd_, store_, key); !may) co_return may.error();
  const RecordEdit edit = [&](json& body) {
    // Another command may have set other labels since they were read.
    auto now = labels_in(member_at(body, {"labels"}));
    for (const auto& [label, value] : changes.items()) {
      if (value.is_null()) now.erase(label);
      if (!value.is_null()) now[label] = labels.at(label);
    }
    body = now.empty() ? json() : json{{"labels", now}};
    return check(std::move(now));
  };
  if (auto done = co_await change_or_create(herd_, store_, key, edit); !done)
    co_return done.error();
  const json answer{{"name", name}, {"labels", all}, {"in_use", row["in_use"]}};
  co_return answer;
}

/// The primary is there, so nothing need be lost.
asio::awaitable<Result<json>> VolumeService::hand_over(GroupVersion group, std::string to,
                                                       bool is_dry_run) {
  if (const auto missing = missing_partners(*group); !missing.empty())
    co_return Error(errc::declined, missing.front());
  const auto is_current = [this](const StandbyHost& each) {
    return each.is_whole && !each.is_late && working_host(daemons_, each.host);
  };
  if (const auto standby = std::ranges::find_if(group->standbys, is_current);
      to.empty() && standby != group->standbys.end())
    to = standby->host;
  if (to.empty())
    co_return Error(errc::declined,
                    "the volume " + group->names() + " has no standby that is up to date");
  if (to == group->primary || !working_host(daemons_, to))
    co_return bad_field("to",
                        "to must be another host that is up, got " + quote_json(shortened(to, 80)));
  json answer = failover_answer(store_, *group, {to, {{}, 0, 0, volume_names(*group)}});
  answer["loses"] = false;
  if (is_dry_run) co_return answer;
  const json question{{"volume", group->volumes.begin()->first}, {"to", to}};
  const auto begun = co_await ask_about_volume(herd_, group->primary, "switch-over", question,
                                               longest_volume_step);
  if (!begun) co_return begun;
  answer.update(*begun);
  co_return answer;
}

asio::awaitable<Result<json>> VolumeService::fail_over(json fields, trust::Principal caller) {
  Fields given(fields);
  const std::string name = given.text("name"), to = given.text("to"), from = given.text("from");
  const bool is_dry_run = given.flag("dry_run"), is_forced = given.flag("force"),
             must_be_lossless = given.flag("lossless");
  if (!given.verdict()) co_return given.verdict().error();
  const auto found = group_called(name, caller);
  if (!found) co_return found.error();
  const GroupVersion& group = *found;
  // Otherwise a repeated request, or two users at once, would fail over twice.
  if (!from.empty() && from != group->primary)
    co_return conflict("the volume " + group->names() + " is on " + group->primary + " by now");
  if (working_host(daemons_, group->primary) && !is_forced) {
    const auto status = co_await ask_about_volume(herd_, group->primary, "status", json::object(),
                                                  herd_.settings.task_timeout);
    if (status && member_at(*status, {"groups", group->key(), "has_lost_volumes"}) != true)
      co_return co_await hand_over(group, to, is_dry_run);
    if (!status && working_host(daemons_, group->primary)) co_return status;
  }
  const auto choice = co_await failover_.choose(group, to, false);
  if (!choice) co_return choice.error();
  if (must_be_lossless && !choice->has_moved)
    co_return conflict(group->primary + " cannot send its last changes, so data would be lost");
  json answer = failover_answer(store_, *group, *choice);
  answer.update({{"loses", !choice->has_moved}, {"age", choice->copy.age}});
  if (const auto absence = failover_.absence_of(*group))
    answer["away"] = std::chrono::duration<double>(*absence).count();
  if (is_dry_run) co_return answer;
  if (auto done = co_await failover_.carry_out(group, *choice, false); !done)
    co_return done.error();
  co_return answer;
}

asio::awaitable<Result<json>> VolumeService::serve(WorkloadAction action, trust::Principal caller) {
  const std::string& operation = action.operation;
  json& fields = action.fields;
  if (operation == "work") co_return co_await take_step(std::move(fields["body"]));
  co_await herd_.clock.sleep_until(herd_.started + records_known_after);
  if (placement::names_time_zone(text_at(fields, {"labels", "dockherd.backup"}))) {
    if (auto known = check_hosts_are_upgraded(herd_, "a time zone"); !known)
      co_return known.error();
  }
  if (operation == "label-volume") co_return co_await label(std::move(fields), caller);
  if (operation == "failover") co_return co_await fail_over(std::move(fields), caller);
  if (operation == "backup-volume") co_return co_await back_up(std::move(fields), caller);
  if (operation == "list-snapshots") co_return co_await list_snapshots(std::move(fields), caller);
  if (operation == "restore-volume") co_return co_await restore(std::move(fields), caller);
  Fields given(fields);
  if (operation == "wait-volume") {
    const std::string host = given.text("host"), id = given.text("operation");
    if (!given.verdict()) co_return given.verdict().error();
    co_return co_await look_at_operation(herd_, host, id);
  }
  const std::string name = given.text("name");
  std::optional<Duration> sizes_for = std::chrono::seconds(given.number("sizes_age", 0, 86'400, 0));
  if (given.has("sizes") && !given.flag("sizes")) sizes_for.reset();
  if (!given.verdict()) co_return given.verdict().error();
  const std::string volume = volume_called(name, caller);
  if (!name.empty() && !is_plain_name(volume)) co_return no_such_volume(name);
  co_return co_await list_.list(caller, volume, sizes_for);
}

}  // namespace dockherd::agent
