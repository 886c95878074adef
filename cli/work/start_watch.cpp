#include "cli/work/start_watch.hpp"

#include <fmt/format.h>

#include "base/json_path.hpp"

namespace dockherd::cli {

namespace {

using WatchedState = WatchedContainer::State;

WatchedState state_of_watched_task(const json& task, bool is_on_new_host) {
  const std::string state = text_at(task, {"Status", "State"});
  // A task that has ended may be the old host's, whose successor is yet to come. So none counts as
  // failed or idle, and one that has completed must settle like one that runs.
  if (find_text(task, "DesiredState") != "running")
    return state == "complete" ? WatchedState::running : WatchedState::down;
  if (!is_on_new_host) return WatchedState::down;
  if (state == "running") return WatchedState::running;
  return state == "starting" && text_at(task, {"Status", "Err"}).empty() ? WatchedState::starting
                                                                         : WatchedState::down;
}

}  // namespace

WatchedContainer watched_container(std::string name, const json& inspection) {
  const json& state = member_at(inspection, {"State"});
  const std::string status = find_text(state, "Status");
  const std::string health = text_at(state, {"Health", "Status"});
  if (status == "running" || status == "paused") {
    if (health == "unhealthy") return {std::move(name), WatchedState::down, "", "it is unhealthy"};
    return {std::move(name), health == "starting" ? WatchedState::starting : WatchedState::running,
            find_text(inspection, "Id") + find_text(state, "StartedAt")};
  }
  const std::uint64_t code = amount_at(state, {"ExitCode"});
  const std::string error = code == 0 ? "" : fmt::format("non-zero exit ({})", code);
  if (status == "restarting")
    return {std::move(name), WatchedState::down, "", code == 0 ? "it restarts" : error};
  return {std::move(name), code == 0 ? WatchedState::idle : WatchedState::failed, "", error};
}

std::vector<WatchedContainer> watched_tasks(const std::string& service, const json& tasks,
                                            bool is_on_new_host) {
  std::map<std::uint64_t, const json*> newest;
  for (const json& task : tasks) {
    const json*& known = newest[amount_at(task, {"Slot"})];
    if (known == nullptr || find_text(*known, "CreatedAt") <= find_text(task, "CreatedAt"))
      known = &task;
  }
  std::vector<WatchedContainer> watched;
  for (const auto& [slot, task] : newest) {
    // The first replica always exists. Others that are shut down were scaled away.
    if (!watched.empty() && text_at(*task, {"Status", "State"}) != "failed" &&
        find_text(*task, "DesiredState") != "running")
      continue;
    watched.push_back(
        {fmt::format("{}.{}", service, slot), state_of_watched_task(*task, is_on_new_host),
         fmt::format("{} {}", find_text(*task, "ID"), amount_at(*task, {"Status", "Restarts"})),
         text_at(*task, {"Status", "Err"})});
  }
  if (watched.empty()) watched.push_back({service, WatchedState::down, "", "it has no task"});
  return watched;
}

std::optional<StartWatch::Verdict> StartWatch::update(
    const std::vector<WatchedContainer>& containers, std::chrono::nanoseconds now, bool is_late) {
  std::optional<Verdict> verdict = Verdict();
  for (const WatchedContainer& container : containers) {
    if (container.state == WatchedState::idle) continue;
    History& history = histories_[container.name];
    const bool runs =
        container.state == WatchedState::running || container.state == WatchedState::starting;
    const bool has_restarted = runs && !history.run.empty() && history.run != container.run;
    if (!container.error.empty()) history.error = container.error;
    if (has_restarted && history.error.empty()) history.error = "it restarts";
    if (container.state == WatchedState::failed || (is_late && (!runs || has_restarted)))
      return Verdict{true, container.name + " is not running as it should" +
                               (history.error.empty() ? "" : ": " + history.error)};

    if (!runs || history.run != container.run) history.since = now;
    history.run = runs ? container.run : "";
    const bool is_starting = container.state == WatchedState::starting;
    if (now - history.since < settle_time || (is_starting && !is_late)) verdict.reset();
    if (verdict && is_starting) verdict->message = container.name + " runs, but is not ready yet";
  }
  return verdict;
}

}  // namespace dockherd::cli
