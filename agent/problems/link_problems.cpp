#include "agent/problems/link_problems.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// A wrong firewall rule can break thousands of links at once.
constexpr std::size_t max_listed_links = 10;

/// The last report of a host that the observer cannot reach may be hours old.
std::vector<const HostHealth*> current_reports(const HealthByHost& reports, Survey& survey) {
  const std::vector<std::string>& reached = reports.at(survey.observer).sees;
  std::vector<const HostHealth*> current;
  for (const auto& [host, report] : reports) {
    if (!std::ranges::binary_search(reached, host)) {
      survey.unobserved_hosts.insert(host);
    } else if (report.is_detailed) {
      current.push_back(&report);
    }
  }
  return current;
}

std::set<std::string> living_hosts(const HealthByHost& reports,
                                   const std::vector<const HostHealth*>& current,
                                   const AbsentHosts& absent) {
  std::set<std::string> living;
  for (const auto& [host, report] : reports) living.insert(host);
  const std::vector<std::string>* previous = nullptr;
  for (const HostHealth* report : current) {
    if (previous == nullptr || report->sees != *previous)
      living.insert(report->sees.begin(), report->sees.end());
    previous = &report->sees;
  }
  for (const auto& [name, host] : absent) {
    if (host.has_just_left) living.erase(name);
  }
  return living;
}

Problem broken_link(const std::string& pair) {
  return make_problem(problem_kinds::link_broken, pair, Severity::error,
                      pair + " are both up, but do not reach each other",
                      "Check the network and the firewalls between them. With the package, "
                      "they need the ports 7400-7409 in both directions, for TCP and UDP.");
}

}  // namespace

std::string pair_of_hosts(const std::string& one, const std::string& other) {
  return std::min(one, other) + " and " + std::max(one, other);
}

std::string broken_link_between(const std::string& one, const std::string& other,
                                const Survey& survey) {
  return survey.find(problem_kinds::link_broken, pair_of_hosts(one, other));
}

void check_links(const HealthByHost& reports, const AbsentHosts& absent, Survey& survey) {
  if (!reports.contains(survey.observer)) return;
  std::set<std::string> listed;
  std::string id;
  const std::vector<const HostHealth*> current = current_reports(reports, survey);
  const std::set<std::string> living = living_hosts(reports, current, absent);
  for (const HostHealth* report : current) {
    std::vector<std::string> unseen;
    std::ranges::set_difference(living, report->sees, std::back_inserter(unseen));
    for (const std::string& other : unseen) {
      if (listed.size() < max_listed_links) {
        id = survey.add(broken_link(pair_of_hosts(report->hostname, other))).id();
        listed.insert(id);
      }
      if (!reports.contains(other)) survey.hidden_hosts.try_emplace(other, id);
    }
  }
  survey.pass("one herd", "every host sees all others");
}

}  // namespace dockherd::agent
