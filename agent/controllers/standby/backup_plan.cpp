#include "agent/controllers/standby/backup_plan.hpp"

#include <algorithm>
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/text_encoding.hpp"
#include "base/words.hpp"
#include "compose/variables.hpp"
#include "docker_client/docker_requests.hpp"
#include "docker_client/docker_status.hpp"
#include "engine_api/herd/docker_routes.hpp"
#include "placement/schedule.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t longest_delay_seconds = std::int64_t{6} * 3'600, shortest_retry_seconds = 60,
                       longest_retry_seconds = 3'600, overdue_after_seconds = 60;
constexpr std::size_t shortest_hidden_value = 6;

/// The herd's name stands for restic's host, as the volumes move from host to host.
std::string restic_host(std::string herd) {
  for (char& letter : herd) {
    if (!is_alphanumeric({&letter, 1}, "_.-")) letter = '-';
  }
  return " --host=" + herd;
}

/// The owner comes from a label, so it can be any text. Users' names need no escaping.
std::string owner_tag(const VolumeGroup& group) {
  return "owner=" + docker_client::url_encode(group.owner);
}

/// A rule holds for the snapshots of just these volumes, so it takes none that also has another.
/// Anonymous ones get new names, and do not count.
std::string group_tag(const VolumeGroup& group) {
  std::vector<std::string> names;
  for (const auto& [name, volume] : group.volumes) {
    if (!is_anonymous_volume(name)) names.push_back(name);
  }
  return "volumes=" + join(names, "+");
}

}  // namespace

std::int64_t backup_due(const VolumeGroup& group, const placement::VolumePolicy& policy) {
  const auto schedule = placement::Schedule::of(policy.backup);
  if (!schedule || group.backup.scheduled == 0) return 0;
  return schedule->next_after(std::max(group.backup.scheduled, group.backup.succeeded));
}

std::int64_t next_backup_attempt(const VolumeGroup& group, const placement::VolumePolicy& policy) {
  const std::int64_t due = backup_due(group, policy), attempted = group.backup.attempted;
  if (due == 0 || attempted < due) return due;
  return attempted + std::clamp(attempted - due, shortest_retry_seconds, longest_retry_seconds);
}

std::int64_t overdue_backup(const VolumeGroup& group, const placement::VolumePolicy& policy,
                            std::int64_t now) {
  const std::int64_t due = backup_due(group, policy);
  if (due == 0 || now < due + overdue_after_seconds) return 0;
  const std::int64_t next = placement::Schedule::of(policy.backup)->next_after(due);
  return now > std::min(next, due + longest_delay_seconds) ? due : 0;
}

std::string Repository::without_secrets(std::string text) const {
  for (const auto& [name, whole] : variables) {
    std::string_view value = whole;
    // "rest:https://user:password@host/".
    if (const std::size_t user = value.find("//"); name == "RESTIC_REPOSITORY")
      value = user == value.npos || value.find('@') == value.npos
                  ? ""
                  : value.substr(user + 2, value.rfind('@') - user - 2);
    if (value.size() < shortest_hidden_value) continue;
    for (std::size_t at = 0; (at = text.find(value, at)) != text.npos; at += 3)
      text.replace(at, value.size(), "***");
  }
  return text;
}

Result<Repository> read_repository(const std::string& text, const std::string& name) {
  const auto wrong = [&name](const std::string& why) {
    return Error(errc::declined, "the secret " + name + " " + why);
  };
  Repository repository;
  std::set<std::string> unset;
  // The reader's error may show a part of the password.
  if (!compose::read_env_file(as_utf8(text), {}, repository.variables, unset))
    return wrong("must have lines such as RESTIC_PASSWORD='TEXT'");
  if (!unset.empty()) return wrong("has a value with a $, which needs single quotes around it");
  for (const auto& [variable, value] : repository.variables) {
    if (value.find_first_of(std::string_view("\n\0", 2)) != value.npos)
      return wrong("must have the value of " + variable + " on one line");
  }
  for (const std::string needed : {"RESTIC_REPOSITORY", "RESTIC_PASSWORD"}) {
    if (repository.variables[needed].empty()) return wrong("must have a line " + needed + "=…");
  }
  std::string& place = repository.variables["RESTIC_REPOSITORY"];
  if (place.starts_with("local:")) place.erase(0, place.find(':') + 1);
  if (place.starts_with('/')) repository.folder = std::exchange(place, "/repository");
  if (repository.folder.empty() && place.find(':') == place.npos)
    return wrong("must have an absolute path or an address as RESTIC_REPOSITORY");
  return repository;
}

std::vector<Snapshot> read_snapshots(std::string_view output) {
  std::vector<Snapshot> snapshots;
  const auto entries = slice_json_array(output);
  for (const std::string_view text : entries ? *entries : std::vector<std::string_view>()) {
    const json entry = json_or_null(text);
    Snapshot snapshot{
        find_text(entry, "id"), find_text(entry, "time"), find_text(entry, "hostname"), "", {}};
    for (const std::string& path : strings_in(member_at(entry, {"paths"}))) {
      const std::string name = path.substr(std::min(snapshot_folder.size(), path.size()));
      if (path.starts_with(snapshot_folder) && is_plain_name(name))
        snapshot.volumes.push_back(name);
    }
    for (const std::string& tag : strings_in(member_at(entry, {"tags"}))) {
      if (tag.starts_with("owner="))
        snapshot.owner = engine_api::percent_decode(halves_of(tag, '=').second);
      snapshot.is_scheduled |= tag == "scheduled";
    }
    if (!snapshot.volumes.empty() && is_alphanumeric(snapshot.id))
      snapshots.push_back(std::move(snapshot));
  }
  std::ranges::stable_sort(snapshots, {}, [](const Snapshot& each) {
    return docker_client::parse_docker_time(each.time);
  });
  return snapshots;
}

Result<Snapshot> snapshot_called(const std::vector<Snapshot>& snapshots, const std::string& wanted,
                                 const std::string& volume) {
  std::vector<Snapshot> found;
  for (const Snapshot& each : snapshots) {
    if (wanted.empty() || wanted == "latest") found = {each};
    if (!wanted.empty() && each.id.starts_with(wanted)) found.push_back(each);
  }
  const auto is_another_s = [&found](const Snapshot& each) {
    return each.herd != found.front().herd || each.owner != found.front().owner;
  };
  if ((wanted.empty() || wanted == "latest") && std::ranges::any_of(snapshots, is_another_s))
    return Error(errc::ambiguous, "several herds or users have snapshots of " +
                                      shortened(volume, 120) +
                                      ": choose one from dockherd volume snapshots");
  if (found.size() == 1) return found.front();
  if (found.empty())
    return Error(errc::not_found,
                 "the repository has no snapshot " +
                     (snapshots.empty() ? "" : shortened(wanted, 70) + " ") + "of " +
                     shortened(volume, 120) +
                     ": see dockherd volume snapshots. For a project's volume, use PROJECT/NAME");
  return Error(errc::ambiguous, "several snapshots begin with " + wanted);
}

std::string snapshot_in(std::string_view output) {
  const auto lines = split_at(output, "\n");
  return lines.empty() ? "" : find_text(json_or_null(lines.back()), "snapshot_id").substr(0, 8);
}

std::vector<std::string> restore_notes(const std::string& volume, const std::string& host,
                                       bool is_host_there, bool has_standby_copy) {
  if (host.empty() && is_anonymous_volume(volume)) return {};
  if (host.empty())
    return {"the volume " + volume +
            " is new, and docker compose adds no labels to it. For a standby or scheduled backups, "
            "deploy with dockherd up, or use dockherd volume label"};
  if (is_host_there)
    return {"the volume " + volume +
            " exists: its containers are stopped briefly, and its current data is kept under "
            "another name"};
  std::vector<std::string> notes{"the volume " + volume + " is on " + host +
                                 ", which does not answer"};
  if (has_standby_copy)
    notes.push_back(
        "its standby's copy is probably newer, and will be kept under another name. To start on "
        "that instead: dockherd failover " +
        volume);
  return notes;
}

Result<void> check_owner(const VolumeGroup& group, const std::string& user) {
  if (user.empty() || group.owner == user) return {};
  return Error(
      errc::declined,
      "the volume is used together with containers or volumes that are not yours: ask an admin");
}

std::string restic_complaint(std::string_view output) {
  // Its reports of retries would crowd out the final error, which repeats their cause.
  if (const std::size_t retry = output.rfind(" returned error, retrying after ");
      retry != output.npos) {
    const std::string_view rest = output.substr(std::min(output.find('\n', retry), output.size()));
    if (!trimmed(rest).empty()) output = rest;
  }
  // With --json, restic 0.18 puts it into an object.
  std::string text;
  for (const std::string_view line : split_at(output, "\n")) {
    const json object = json_or_null(line);
    text += (object.contains("message") ? find_text(object, "message") : std::string(line)) + "\n";
  }
  // A check lists its findings before that line.
  if (const std::size_t fatal = text.rfind("Fatal: ");
      fatal < 200 && !text.contains("repository contains errors"))
    text.erase(0, fatal);
  std::vector<std::string> lines;
  for (const std::string_view line : split_at(text, "\n")) lines.emplace_back(trimmed(line));
  return shortened(join(lines, " "), 700);
}

std::string backup_command(const VolumeGroup& group, const std::string& herd, bool is_scheduled) {
  std::string command =
      "restic backup --json --quiet" + restic_host(herd) + " --tag=" + owner_tag(group);
  if (is_scheduled) command += " --tag=scheduled," + group_tag(group);
  for (const auto& [name, volume] : group.volumes)
    command.append(" --tag=volume=").append(name).append(" ").append(snapshot_folder).append(name);
  return command;
}

std::string forget_command(const VolumeGroup& group, const std::string& herd) {
  const auto keep = group.policy().keep;
  const auto labelled = std::ranges::find_if(group.volumes, [](const auto& each) {
    return each.second.policy.contains(placement::backup_label);
  });
  if (keep.empty() || labelled == group.volumes.end()) return "";
  std::string command = "restic forget --quiet --group-by=host" + restic_host(herd) +
                        " --tag=scheduled," + owner_tag(group) + ",volume=" + labelled->first +
                        "," + group_tag(group);
  for (const auto& [period, count] : keep)
    command.append(" --keep-").append(period).append("=").append(std::to_string(count));
  return command;
}

}  // namespace dockherd::agent
