#include "cli/containers/service_progress.hpp"

#include <fmt/format.h>

#include <map>

#include "base/json_path.hpp"
#include "model/service_spec.hpp"

namespace dockherd::cli {

namespace {

using SlotOfTask = std::pair<std::uint64_t, std::string>;

SlotOfTask slot_of_task(const json& task) {
  return {amount_at(task, {"Slot"}), task.contains("Slot") ? "" : find_text(task, "NodeID")};
}

/// Returns whether a task has failed for good.
bool note_trouble(const json& service, const std::vector<json>& tasks, ServiceProgress& progress) {
  std::map<SlotOfTask, const json*> newest;
  for (const json& task : tasks) {
    if (member_at(task, {"JobIteration"}) == member_at(service, {"JobStatus", "JobIteration"}))
      newest[slot_of_task(task)] = &task;
  }
  bool is_final = false;
  for (const auto& [slot, task] : newest) {
    const std::string state = text_at(*task, {"Status", "State"});
    const bool is_over = find_text(*task, "DesiredState") == "shutdown";
    progress.restarts += amount_at(*task, {"Status", "Restarts"});
    std::string error = text_at(*task, {"Status", "Err"});
    if (state == "complete" && find_text(*task, "DesiredState") == "running" &&
        amount_at(*task, {"Status", "Restarts"}) > 0)
      error = "it exited and is restarted: a program that should exit needs restart: \"no\"";
    if (error.empty() && member_at(*task, {"Status", "Unstable"}) == true) {
      error = "it keeps crashing";
      progress.is_unstable = true;
    }
    if (error.empty() || is_final) continue;
    is_final = is_over && state == "failed";
    progress.waits_for_other = state == "ready" && error.starts_with("it waits for");
    progress.trouble = std::move(error);
  }
  return is_final;
}

ServiceProgress with_schedule(ServiceProgress progress, const json& schedule) {
  progress.next_run = find_text(schedule, "NextRun");
  progress.complete = 0;
  if (progress.trouble.empty() && member_at(schedule, {"WasSkipped"}) == true)
    progress.trouble = "a run was skipped, because the previous run had not finished";
  if (progress.trouble.empty()) progress.state = ServiceProgress::State::settled;
  return progress;
}

}  // namespace

std::string ServiceProgress::text() const {
  if (!next_run.empty()) return trouble.empty() ? "scheduled" : "its last run: " + trouble;
  std::string line = complete > 0 && running == 0
                         ? fmt::format("{} of {} completed", complete, wanted)
                         : fmt::format("{} of {} running", running, wanted);
  if (is_rolled_back) line += state == State::settled ? ", rolled back" : ", rolling back";
  return trouble.empty() ? line : line + ": " + trouble;
}

ServiceProgress progress_of(const json& service, const std::vector<json>& tasks) {
  using State = ServiceProgress::State;
  const json &mode = member_at(service, {"Spec", "Mode"}),
             &status = member_at(service, {"ServiceStatus"});
  const bool is_global = mode.contains("Global") || mode.contains("GlobalJob");
  ServiceProgress progress;
  progress.running = amount_at(status, {"RunningTasks"});
  progress.complete = amount_at(status, {"CompletedTasks"});
  progress.wanted = is_global ? amount_at(status, {"DesiredTasks"}) + progress.complete
                              : amount_at(mode, {"Replicated", "Replicas"}) +
                                    amount_at(mode, {"ReplicatedJob", "TotalCompletions"});
  const std::string update = text_at(service, {"UpdateStatus", "State"});
  progress.is_rolled_back = update.starts_with("rollback");
  const bool has_failed = note_trouble(service, tasks, progress);
  if (service.contains("Schedule")) return with_schedule(std::move(progress), service["Schedule"]);
  const bool is_job = service.contains("JobStatus");
  const bool has_all = progress.complete + (is_job ? 0 : progress.running) >= progress.wanted;
  if (update.ends_with("paused")) {
    progress.state = State::failed;
    if (progress.trouble.empty()) progress.trouble = text_at(service, {"UpdateStatus", "Message"});
  } else if (update == "updating" || update == "rollback_started") {
    progress.state = State::under_way;
    if (const std::string message = text_at(service, {"UpdateStatus", "Message"});
        message.starts_with("it waits for")) {
      progress.waits_for_other = true;
      progress.trouble = message;
    }
  } else if (!is_job && progress.complete > 0 &&
             model::ServiceSpec(member_at(service, {"Spec"})).has_clients()) {
    progress.state = State::failed;
    progress.trouble = "it exited with 0, so nothing answers on its ports";
  } else if (is_global && tasks.empty()) {
    progress.trouble = "no host has accepted it";
  } else if (has_failed && (!has_all || (is_global && !progress.is_rolled_back))) {
    progress.state = State::failed;
  } else if (has_all && !progress.is_unstable) {
    progress.state = State::settled;
  }
  return progress;
}

std::vector<json> present_tasks(const std::vector<json>& tasks) {
  std::map<SlotOfTask, json> by_slot;
  const auto rank = [](const json& task) {
    if (text_at(task, {"Status", "State"}) != "running") return 0;
    return find_text(task, "DesiredState") == "shutdown" ? 1 : 2;
  };
  for (const json& task : tasks) {
    json& present = by_slot[slot_of_task(task)];
    if (rank(task) >= rank(present)) present = task;
  }
  std::vector<json> present;
  present.reserve(by_slot.size());
  for (auto& [slot, task] : by_slot) present.push_back(std::move(task));
  return present;
}

}  // namespace dockherd::cli
