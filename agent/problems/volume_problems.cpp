#include "agent/problems/volume_problems.hpp"

#include <fmt/format.h>

#include "agent/problems/link_problems.hpp"
#include "base/size_text.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

std::string outage_behind(const VolumeRow& row, const Survey& survey) {
  if (std::string outage = survey.outage_of(row.host); !outage.empty()) return outage;
  if (row.has_failing_backup) return "";
  for (const std::string& host : row.standby_hosts) {
    for (const std::string& cause :
         {survey.outage_of(host), survey.find(problem_kinds::disk_space, host),
          broken_link_between(row.host, host, survey)}) {
      if (!cause.empty()) return cause;
    }
  }
  return row.lacks_standbys ? survey.any_outage() : "";
}

}  // namespace

std::vector<VolumeRow> volume_rows_in(const json& rows) {
  std::vector<VolumeRow> all;
  for (const json& each : rows) {
    VolumeRow& row = all.emplace_back();
    row.name = find_text(each, "name");
    row.host = find_text(each, "host");
    row.owner = find_text(each, "owner");
    row.kept = find_text(each, "kept");
    row.group = strings_in(member_at(each, {"group"}));
    row.problems = strings_in(member_at(each, {"problems"}));
    for (const json& standby : member_at(each, {"standbys"})) {
      row.standby_hosts.push_back(find_text(standby, "host"));
      row.awaits_first_copy |= find_text(standby, "state") == "copying";
    }
    row.lacks_standbys =
        std::ssize(row.standby_hosts) < digits_of(text_at(each, {"labels", "dockherd.standby"}));
    const std::string backup = text_at(each, {"backup", "state"});
    row.has_failing_backup = backup == "failed" || backup == "overdue";
    row.awaits_first_copy |=
        row.lacks_standbys || (!backup.empty() && amount_at(each, {"backup", "last"}) == 0);
  }
  return all;
}

void check_volumes(const std::vector<VolumeRow>& rows, Survey& survey) {
  std::set<std::vector<std::string>> groups;
  std::vector<std::string> uncopied;
  for (const VolumeRow& row : rows) {
    if (row.awaits_first_copy && !row.group.empty()) uncopied.push_back(row.name);
    if (!row.kept.empty()) {
      Problem& kept = survey.add(make_problem(
          problem_kinds::volume_kept, row.name, Severity::warning,
          fmt::format("{} on {} holds the data that {} had before a failover or a restore",
                      row.name, row.host, row.kept),
          "When you no longer need it, run:", {"dockherd docker volume rm " + row.name}));
      kept.host = row.host;
      kept.owner = row.owner;
    }
    // The volumes of a group have the same problems.
    if ((!row.group.empty() && !groups.insert(row.group).second) || row.problems.empty()) continue;
    // The volume's host is up, so the row's advice to fail over would be wrong.
    if (survey.hidden_hosts.contains(row.host) ||
        !broken_link_between(survey.observer, row.host, survey).empty()) {
      survey.undecided.insert(problem_id(problem_kinds::volume_at_risk, row.name));
      continue;
    }
    Problem& problem = survey.add(make_problem(
        row.group.empty() ? problem_kinds::copy_left_over : problem_kinds::volume_at_risk,
        row.group.empty() ? row.host + "/" + row.name : row.name, Severity::error,
        row.name + ": " + join(row.problems, "; "),
        "To see its copies and backups:", {"dockherd volume ls"}));
    problem.owner = row.owner;
    problem.caused_by = outage_behind(row, survey);
    if (row.group.empty()) problem.host = row.host;
  }
  if (groups.empty()) return;
  survey.pass("standbys", uncopied.empty()
                              ? "all standbys and backups are up to date"
                              : "none is late, but a first copy or backup is still pending for " +
                                    abridged_list(uncopied));
}

std::vector<VolumeConflict> volume_conflicts_in(const json& items) {
  std::vector<VolumeConflict> all;
  for (const json& item : items)
    all.push_back({find_text(item, "Name"), find_text(item, "Home"),
                   item.at("Sizes").get<std::map<std::string, std::int64_t>>(),
                   item.at("Mounted").size()});
  return all;
}

void check_volume_conflicts(const std::vector<VolumeConflict>& conflicts, Survey& survey) {
  for (const VolumeConflict& conflict : conflicts) {
    const std::string& name = conflict.name;
    std::vector<std::string> places;
    places.reserve(conflict.sizes.size());
    for (const auto& [host, bytes] : conflict.sizes)
      places.push_back(host + " (" + size_text(bytes) + ")");
    if (places.size() == 1) {
      survey.add(
          make_problem(problem_kinds::volume_conflict, name, Severity::warning,
                       name + " has its data on " + places.front() +
                           ", but new containers get the empty volume on " + conflict.home,
                       "Make that host its home:",
                       {"dockherd volume keep " + conflict.sizes.begin()->first + "/" + name}));
      continue;
    }
    // Copies of a container that were spread over the hosts have one each.
    const bool are_all_used = conflict.mounted_on >= places.size();
    survey.add(make_problem(problem_kinds::volume_conflict, name,
                            are_all_used ? Severity::hint : Severity::warning,
                            name + " has different contents on each of " + abridged_list(places),
                            "To keep only one of them:", {"dockherd volume keep HOST/" + name}));
  }
}

}  // namespace dockherd::agent
