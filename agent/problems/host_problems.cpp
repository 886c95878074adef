#include "agent/problems/host_problems.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "agent/problems/link_problems.hpp"
#include "base/size_text.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

/// Events and logs of several hosts are sorted by their clocks.
constexpr std::int64_t max_clock_difference_ms = 1'000;
/// On a slower link, agents that are busy can be mistaken for lost ones.
constexpr double slow_link_ms = 50;
constexpr std::int64_t gibibyte = std::int64_t{1} << 30;

using HostGroups = std::map<std::string, std::vector<std::string>>;

/// Leaves out the hosts that do not report the value, unless `keeps_empty` and they could.
HostGroups group_hosts(const HealthByHost& reports, std::string HostHealth::* value,
                       bool keeps_empty = false) {
  HostGroups groups;
  for (const auto& [host, report] : reports) {
    if (!(report.*value).empty() || (keeps_empty && report.is_detailed))
      groups[report.*value].push_back(host);
  }
  return groups;
}

/// "1a2b3c4d (h1, h2), none (h3)", or only the value if all hosts have the same.
std::string groups_text(const HostGroups& groups) {
  if (groups.size() == 1) return groups.begin()->first;
  std::vector<std::string> texts;
  for (const auto& [value, hosts] : groups)
    texts.push_back((value.empty() ? "none" : value) + " (" + abridged_list(hosts) + ")");
  return join(texts);
}

Problem absent_host(const std::string& name, const AbsentHost& host) {
  const std::string if_gone = fmt::format(
      "If it is gone for good, first fail over or restore its volumes, and then run \"dockherd {} "
      "{}\". ",
      host.is_listed ? "host rm --force" : "forget", name);
  Problem problem =
      host.reason == AbsentHost::Reason::stopped
          ? make_problem(
                problem_kinds::host_missing, name, Severity::error,
                name + " was shut down, or its agent was stopped, and has not returned",
                if_gone + "Otherwise start the host, or run there:", {"systemctl start dockherd"})
          : make_problem(host.reason == AbsentHost::Reason::lost ? problem_kinds::host_lost
                                                                 : problem_kinds::host_missing,
                         name, Severity::error, name + ": lost (" + host.detail + ")",
                         if_gone + "Otherwise check its power and its network, and run there:",
                         {"systemctl status dockherd"});
  if (!host.is_needed) problem.severity = Severity::warning;
  return problem;
}

void check_credentials(const HealthByHost& reports, Survey& survey) {
  const HostGroups keys = group_hosts(reports, &HostHealth::key_id, true);
  if (keys.size() > 1)
    survey.add(make_problem(
        problem_kinds::keys_differ, "herd", Severity::warning,
        "the hosts use different keys: " + groups_text(keys),
        "Finish the change: name the same keys in the conf.json of all hosts, and run there:",
        {"systemctl restart dockherd"}));
  if (keys.size() == 1 && !keys.contains(""))
    survey.pass("key", "all hosts have " + groups_text(keys));
  const HostGroups users = group_hosts(reports, &HostHealth::users_id, true);
  if (users.size() > 1)
    survey.add(make_problem(
        problem_kinds::users_differ, "herd", Severity::error,
        "the hosts have several users files: " + groups_text(users),
        "Copy the file of one host to all others (\"users\" in conf.json names it), and run there:",
        {"chown dockherd /etc/dockherd/users.json", "systemctl reload dockherd"}));
  if (users.size() == 1 && !users.contains(""))
    survey.pass("users", "all hosts have the same users file");
  for (const auto& [warning, hosts] : group_hosts(reports, &HostHealth::warning))
    survey.add(make_problem(problem_kinds::insecure, "herd", Severity::warning,
                            abridged_list(hosts) + ": " + warning,
                            "Unless you trust everybody in that network, remove \"insecure\" from "
                            "conf.json, and give the herd a key, and users or a client CA."));
  survey.pass("access", "all hosts require authentication");
}

void check_versions(const HealthByHost& reports, Survey& survey) {
  const HostGroups agents = group_hosts(reports, &HostHealth::agent_version);
  const std::string text = "agents " + groups_text(agents) + "; Docker " +
                           groups_text(group_hosts(reports, &HostHealth::docker_version));
  if (agents.size() > 1)
    survey.add(make_problem(problem_kinds::versions_differ, "herd", Severity::warning, text,
                            "Upgrade all hosts to the newest version, one at a time."));
  survey.pass("versions", text);
  if (const HostGroups sums = group_hosts(reports, &HostHealth::settings_sum); sums.size() > 1)
    survey.add(
        make_problem(problem_kinds::settings_differ, "herd", Severity::warning,
                     "the hosts differ in the herd's settings and users: " + groups_text(sums),
                     "If this lasts for more than a minute, the agent's log says why:",
                     {"journalctl -u dockherd -n 20"}));
}

void check_store(const HostHealth& report, Survey& survey) {
  for (const StoreFinding& finding : report.store_findings) {
    // All hosts report a record that waits for a lost host, and they name the same commands.
    const bool lacks_quorum = is_about_a_lost_quorum(finding);
    Problem problem = make_problem(
        lacks_quorum ? problem_kinds::no_quorum : problem_kinds::store_failing,
        lacks_quorum
            ? "herd"
            : report.hostname + " " + finding.text.substr(0, finding.text.find_first_of(":,")),
        finding.is_problem ? Severity::error : Severity::warning,
        report.hostname + " " + finding.text, finding.advice, finding.commands);
    if (lacks_quorum) {
      problem.caused_by = survey.any_outage();
    } else {
      problem.host = report.hostname;
      if (finding.is_problem)
        problem.caused_by = survey.find(problem_kinds::disk_space, report.hostname);
    }
    survey.add(std::move(problem));
  }
}

/// A large disk is low only when little is left in absolute terms, too.
bool is_below(std::int64_t free, std::int64_t total, std::int64_t percent, std::int64_t enough) {
  return total > 0 && free < enough && free < total / 100 * percent;
}

}  // namespace

std::optional<Problem> check_daemon(const HostHealth& report) {
  if (report.state != "daemon down") return std::nullopt;
  // Agents of all releases report only the error's text.
  const bool is_hung = report.error.ends_with("in time");
  const bool is_denied = report.error.contains("denied");
  Problem problem =
      make_problem(problem_kinds::docker_down, report.hostname, Severity::error,
                   report.hostname + ": daemon down (" + report.error + ")",
                   is_denied ? "Check the permissions of its socket. As root on that host:"
                   : is_hung ? "Docker hangs. Restart it there:"
                             : "Start Docker there:",
                   {is_denied ? "dockherd doctor"
                    : is_hung ? "systemctl restart docker"
                              : "systemctl start docker"});
  problem.host = report.hostname;
  return problem;
}

void check_hosts(const HealthByHost& reports, const AbsentHosts& absent, Survey& survey) {
  check_links(reports, absent, survey);
  for (const auto& [name, host] : absent) {
    if (!survey.hidden_hosts.contains(name)) survey.add(absent_host(name, host));
    survey.unobserved_hosts.insert(name);
  }
  std::vector<std::string> older;
  for (const auto& [name, report] : reports) {
    if (auto daemon = check_daemon(report)) survey.add(*std::move(daemon));
    for (const Problem& problem : report.problems) survey.add(problem);
    if (!report.is_settled || report.state == "daemon down") survey.unobserved_hosts.insert(name);
    if (report.is_settled && !report.is_detailed) older.push_back(name);
  }
  survey.is_in_minority = reports.size() < absent.size();
  survey.may_be_cut_off =
      std::ssize(reports) <= std::ranges::count_if(absent, [](const auto& each) {
        return each.second.reason != AbsentHost::Reason::stopped;
      });
  if (!older.empty())
    survey.add(
        make_problem(problem_kinds::versions_differ, "older agents", Severity::hint,
                     "keys, users, disks and containers are not checked on " + abridged_list(older),
                     "Upgrade their agents, or run dockherd doctor on one of those hosts."));
  survey.pass("hosts", fmt::format("{} host{}, with a Docker daemon each", reports.size(),
                                   reports.size() == 1 ? "" : "s"));
  for (const auto& [name, report] : reports) check_store(report, survey);
  check_credentials(reports, survey);
  check_versions(reports, survey);
}

void check_clocks(const std::map<std::string, ClockOffset>& offsets, Survey& survey) {
  if (offsets.empty()) return;
  const auto& [ahead, first] =
      *std::ranges::max_element(offsets, {}, [](const auto& each) { return each.second.low_ms; });
  const auto& [behind, last] =
      *std::ranges::min_element(offsets, {}, [](const auto& each) { return each.second.high_ms; });
  if (const std::int64_t ms = first.low_ms - last.high_ms; ms > max_clock_difference_ms)
    survey.add(make_problem(problem_kinds::clocks_differ, "herd", Severity::warning,
                            fmt::format("the clock of {} is {:.1f} s ahead of the clock of {}",
                                        ahead, static_cast<double>(ms) / 1'000, behind),
                            "Synchronize the clock of every host with NTP."));
  survey.pass("clocks", "all within a second");
}

void check_round_trips(const HealthByHost& reports, Survey& survey) {
  double slowest = -1;
  std::string text;
  for (const auto& [host, report] : reports) {
    for (const auto& [other, milliseconds] : report.round_trips) {
      if (milliseconds <= slowest) continue;
      slowest = milliseconds;
      text = fmt::format("{:.1f} ms between {} and {}", slowest, host, other);
    }
  }
  if (slowest > slow_link_ms)
    survey.add(make_problem(problem_kinds::slow_link, "herd", Severity::hint, text,
                            "Lengthen the liveness times in the cluster file, or busy hosts may be "
                            "taken for lost."));
  if (slowest >= 0) survey.pass("round trips", "at most " + text);
}

Problem unreachable_host(const std::string& from, const std::string& host,
                         const std::string& error) {
  return make_problem(problem_kinds::host_unreachable, host, Severity::error,
                      from + " cannot call " + host + ": " + error,
                      "Check that its agent runs, and open the agents' port (agentsPort, 7400 with "
                      "the package) between the two hosts.");
}

bool is_nearly_full(const DiskSpace& disk, bool was_full) {
  const std::int64_t percent = was_full ? 4 : 3;
  return is_below(disk.free_bytes, disk.bytes, percent, (percent - 1) * gibibyte) ||
         is_below(disk.free_inodes, disk.inodes, percent, (percent - 2) * 100'000);
}

std::optional<Problem> check_disk(const std::string& host, const std::string& path,
                                  const DiskSpace& disk, bool was_low) {
  const std::int64_t percent = was_low ? 15 : 10;
  const bool lacks_bytes = is_below(disk.free_bytes, disk.bytes, percent, percent * 2 * gibibyte);
  const bool lacks_inodes = is_below(disk.free_inodes, disk.inodes, percent, percent * 100'000);
  if (!lacks_bytes && !lacks_inodes) return std::nullopt;
  const bool is_full = is_nearly_full(disk, false);
  std::vector<std::string> left;
  if (lacks_bytes) left.push_back(size_text(disk.free_bytes) + " of " + size_text(disk.bytes));
  if (lacks_inodes) left.push_back(fmt::format("{} of {} inodes", disk.free_inodes, disk.inodes));
  Problem problem = make_problem(
      problem_kinds::disk_space, host, is_full ? Severity::error : Severity::warning,
      fmt::format("the disk of {} on {} has only {} free", path, host, join(left, " and ")),
      std::string(is_full ? "New containers avoid this host. " : "") +
          "Free some space. To see what Docker uses, run there:",
      {"docker system df"});
  problem.host = host;
  return problem;
}

Problem address_hook_problem(const std::string& host, const std::string& failure) {
  Problem problem = make_problem(
      problem_kinds::address_hook_failing, host, Severity::warning,
      "the address hook fails on " + host + ": " + failure,
      "Visitors may be sent to hosts that are down. Check the program of the setting addressHook, "
      "and its variables in the secret dockherd-address-hook.");
  problem.host = host;
  return problem;
}

Problem hanging_connections_problem(const std::string& host, const std::string& failure) {
  Problem problem = make_problem(
      problem_kinds::network_failing, host + "/connections", Severity::warning,
      host + " could not reset its connections with a lost host: " + failure,
      "Restart the containers there whose connections hang. The log on that host may say more:",
      {"journalctl -u dockherd-net -n 20"});
  problem.host = host;
  return problem;
}

}  // namespace dockherd::agent
