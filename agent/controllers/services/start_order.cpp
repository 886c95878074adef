#include "agent/controllers/services/start_order.hpp"

#include <fmt/format.h>

#include "agent/controllers/services/task_slots.hpp"

namespace dockherd::agent {

namespace {

bool has_started(const SeenTask& seen) {
  return seen.report != nullptr && !seen.report->container.empty() &&
         (seen.is("running") || seen.is("starting"));
}

/// What `other` has yet to do, to follow its name; empty when the condition is met.
std::string what_is_left(const Service& other, model::Dependency::Condition condition,
                         const SeeTask& seen) {
  const bool must_complete = condition == model::Dependency::Condition::completed;
  const bool must_be_healthy = condition == model::Dependency::Condition::healthy;
  std::string left = must_complete     ? " to complete"
                     : must_be_healthy ? " to be healthy"
                                       : " to start";
  std::size_t met = 0;
  for (const ServiceTask& task : other.tasks) {
    if (!task.is_wanted()) continue;
    // A global service's tasks on lost and cordoned hosts may take any time. One of the others will
    // do.
    if (task.slot == 0 &&
        (task.revision != other.revision || (task.outcome.empty() && seen(task).report == nullptr)))
      continue;
    if (task.revision != other.revision) return left;
    if (task.outcome == "failed") return ", which has failed";
    const SeenTask now = seen(task);
    const bool is_met =
        task.outcome == "complete" ||
        (!must_complete && (must_be_healthy ? now.is("running") : has_started(now)));
    if (!is_met) return left;
    ++met;
  }
  const model::ServiceSettings& settings = other.spec.settings;
  return met < (settings.is_global ? 1 : settings.replicas) ? left : "";
}

}  // namespace

std::string unmet_dependency(const Service& service, const FindService& find, const SeeTask& seen) {
  for (const auto& [name, condition] : service.spec.dependencies) {
    const Service* const other = find(name);
    const std::string left =
        other == nullptr ? ", which does not exist" : what_is_left(*other, condition, seen);
    if (!left.empty()) return fmt::format("it waits for {}{}", name, left);
  }
  return "";
}

std::vector<Partner> partners_among(const Service& service, const SeeTask& seen) {
  std::map<SlotKey, Partner> by_slot;
  for (const ServiceTask& task : service.tasks) {
    const SeenTask now = seen(task);
    if (!task.is_wanted()) continue;
    Partner& partner = by_slot[slot_of(task)];
    if (has_started(now))
      partner = {task.host, fmt::format("{}#{}", now.report->container, now.report->failures)};
  }
  std::vector<Partner> partners;
  partners.reserve(by_slot.size());
  for (auto& [slot, partner] : by_slot) partners.push_back(std::move(partner));
  return partners;
}

}  // namespace dockherd::agent
