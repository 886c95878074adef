#include "cli/work/cluster_wait.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>
#include <algorithm>

#include "base/durations.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"
#include "cli/projects/project_wait.hpp"
#include "cli/work/action_commands.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::seconds wait_told_every{10};

}  // namespace

const json& cluster_in(const json& answer) {
  const json& all = list_member(answer, "clusters");
  return all.empty() ? all : all.front();
}

std::string cluster_lines(const json& cluster) {
  const json& nodes = list_member(cluster, "nodes");
  const auto running = std::ranges::count_if(
      nodes, [](const json& node) { return member(node, "state") == "running"; });
  std::string text = fmt::format("{}: {}, {} of {} nodes run", text_member(cluster, "name"),
                                 text_member(cluster, "state"), running, nodes.size());
  if (const auto idle = static_cast<std::int64_t>(number_member(cluster, "idle")); idle > 0)
    text += "; stops when idle for " + duration_text(idle);
  if (const double expires = number_member(cluster, "expires"); expires > 0)
    text += "; is deleted " + from_now(expires);
  for (const json& missing : list_member(cluster, "missing"))
    text += "\n  " + printable(missing.get<std::string>());
  return text + "\n";
}

void remark_on_new(const json& cluster) {
  if (!text_member(cluster, "home").empty())
    remark(text_member(cluster, "share") + " is kept on " + text_member(cluster, "home") +
           ", and has no locks: do not put a database there, not even SQLite");
  const json& limits = member(cluster, "limits");
  if (limits.contains("NanoCpus"))
    remark(fmt::format("for your quota, members without a limit of their own have {} CPUs",
                       number_member(limits, "NanoCpus") / 1e9));
  if (limits.contains("Memory"))
    remark(fmt::format("for your quota, members without a limit of their own have {} MiB",
                       number_member(limits, "Memory") / (1 << 20)));
}

void ClusterWait::declare(CLI::App& command) {
  command.add_flag("--wait", waits, "wait until everything is ready, or report what is missing");
  command.add_option("--timeout", seconds, "how long to wait (default: 600)")
      ->type_name("SECONDS")
      ->transform(in_seconds);
}

int ClusterWait::tell(HerdClient& herd, const json& answer) const {
  using std::chrono::steady_clock;
  const std::string name = text_member(cluster_in(answer), "name");
  if (!waits) {
    print(name + ": " + text_member(cluster_in(answer), "state") + "\n");
    return exit_code::done;
  }
  if (member(cluster_in(answer), "project") == true)
    return wait_for_project(herd, {{name, text_member(cluster_in(answer), "full_name")},
                                   std::chrono::seconds(seconds)});
  const auto began = steady_clock::now();
  auto told = began;
  return follow(herd, {{"action", "list-clusters"}, {"name", name}},
                [&](const json& latest) -> std::optional<int> {
                  const json& cluster = cluster_in(latest);
                  const json& missing = list_member(cluster, "missing");
                  const std::string state = text_member(cluster, "state");
                  const bool goes_on = state == "starting" || state == "stopping";
                  if (!goes_on || steady_clock::now() - began > std::chrono::seconds(seconds)) {
                    print(cluster_lines(cluster));
                    return goes_on                                  ? exit_code::time_is_over
                           : state == "ready" || state == "stopped" ? exit_code::done
                                                                    : exit_code::failed;
                  }
                  if (!missing.empty() && steady_clock::now() - told > wait_told_every) {
                    remark("waiting: " + missing.front().get<std::string>());
                    told = steady_clock::now();
                  }
                  return std::nullopt;
                });
}

}  // namespace dockherd::cli
