#include "cli/health/diagnosis.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <utility>

#include "base/version.hpp"
#include "cli/health/metric_samples.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

constexpr double max_clock_offset_seconds = 1;
constexpr std::size_t max_shown_of_a_kind = 5;

void check_user(const HostViews& views, Findings& found) {
  for (const auto& [host, view] : views) {
    if (view || (view.error().docker_status != 401 && view.error().docker_status != 403)) continue;
    found.push_back({"users",
                     Verdict::problem,
                     host + " refuses you: " + view.error().message,
                     "Copy the users file from a host that knows you, and then run:",
                     {"chown dockherd /etc/dockherd/users.json", "systemctl reload dockherd"}});
  }
}

/// That is what a fresh installation looks like.
void check_lone_host(const json& nodes, const HostViews& views, Findings& found) {
  if (nodes.size() != 1 || views.empty() || !text_member(nodes.front(), "warning").empty()) return;
  const auto& [host, view] = *views.begin();
  if (!view || view->key != "") return;
  found.push_back({"key", Verdict::warning, host + " has none, and so cannot join other hosts",
                   "Hosts with the same key form a herd. Copy the key from another host, or create "
                   "the first one with \"dockherd keygen herd.key\". Then run:",
                   put_key_in_place()});
}

void check_own_version(const json& nodes, Findings& found) {
  for (const json& node : nodes) {
    const std::string theirs = text_member(node, "agent_version");
    if (theirs.empty() || theirs == version()) continue;
    found.push_back({"versions", Verdict::warning,
                     fmt::format("this program is {}, and {} has {}", version(),
                                 text_member(node, "hostname"), theirs),
                     "Upgrade all to the newest version, one host at a time."});
    return;
  }
}

/// When the hosts agree with each other but not with this machine, this machine's clock is wrong.
void check_own_clock(const HostViews& views, Findings& found) {
  std::set<double> offsets;
  for (const auto& [host, view] : views) {
    if (view) offsets.insert(view->clock_ahead_seconds);
  }
  if (offsets.empty() || *offsets.rbegin() - *offsets.begin() > max_clock_offset_seconds) return;
  const double middle = (*offsets.begin() + *offsets.rbegin()) / 2;
  if (std::abs(middle) <= max_clock_offset_seconds) return;
  found.push_back({"clocks", Verdict::warning,
                   fmt::format("this machine's is {:.1f} s {} those of the hosts", std::abs(middle),
                               middle > 0 ? "behind" : "ahead of"),
                   "Synchronize it with NTP."});
}

}  // namespace

std::vector<std::string> put_key_in_place() {
  return {"install -o dockherd -m 0400 herd.key /etc/dockherd/", "systemctl restart dockherd"};
}

std::string_view to_string(Verdict verdict) {
  constexpr std::string_view words[] = {"ok", "remark", "warning", "problem"};
  return words[static_cast<std::size_t>(verdict)];
}

HostView read_host_view(const MetricsAnswer& metrics) {
  HostView view;
  for_each_sample(metrics.text, [&view, now = metrics.came](const MetricSample& sample) {
    if (sample.name == "dockherd_trust_info") {
      view.key = sample.label("key");
      view.users = sample.label("users");
      view.users_file = sample.label("users_file");
    }
    if (sample.name == "dockherd_time_seconds") view.clock_ahead_seconds = sample.value - now;
  });
  return view;
}

Findings check_this_client(const json& nodes, const HostViews& views) {
  Findings found;
  check_user(views, found);
  check_lone_host(nodes, views, found);
  check_own_version(nodes, found);
  check_own_clock(views, found);
  return found;
}

Findings findings_of(const model::ProblemList& list) {
  Findings found;
  for (const model::PassedCheck& check : list.passed)
    found.push_back({check.area, Verdict::ok, check.text, ""});
  std::map<std::string, std::size_t> counts;
  std::map<std::string, Finding> summaries;
  for (const model::Problem& problem : list.problems) {
    const Verdict verdict = problem.severity == model::Severity::error     ? Verdict::problem
                            : problem.severity == model::Severity::warning ? Verdict::warning
                                                                           : Verdict::remark;
    const bool may_be_many =
        verdict == Verdict::remark || problem.area == "hosts" || !problem.caused_by.empty();
    if (const std::size_t count = may_be_many ? ++counts[problem.kind] : 0;
        count > max_shown_of_a_kind) {
      summaries.emplace(problem.kind, Finding{problem.area, verdict, "", ""}).first->second.text =
          fmt::format("and {} more of the kind {}: see dockherd problems",
                      count - max_shown_of_a_kind, problem.kind);
      continue;
    }
    found.push_back({problem.area, verdict, problem.cause, problem.remedy, problem.commands});
  }
  for (auto& [kind, summary] : summaries) found.push_back(std::move(summary));
  return found;
}

}  // namespace dockherd::cli
