#include "agent/state/freeze_gate.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// A client starts an exec right after it has created it. The daemon does not say when it runs.
constexpr std::chrono::seconds exec_starts_within{1};
constexpr std::chrono::seconds longest_thaw_wait{20};
constexpr std::chrono::milliseconds thaw_look{10};

}  // namespace

boost::asio::awaitable<void> FreezeGate::before_exec(std::string container) {
  const TimePoint deadline = clock_.now() + longest_thaw_wait;
  while (held_.contains(container) && clock_.now() < deadline) co_await clock_.sleep_for(thaw_look);
  const TimePoint now = clock_.now();
  std::erase_if(started_by_, [now](const auto& each) { return each.second <= now; });
  started_by_[container] = now + exec_starts_within;
}

boost::asio::awaitable<FreezeGate::Hold> FreezeGate::before_freeze(
    std::vector<std::string> containers) {
  held_.insert(containers.begin(), containers.end());
  const Hold hold(this, [this, containers](void*) {
    for (const std::string& id : containers) held_.erase(held_.find(id));
  });
  TimePoint until = clock_.now();
  for (const std::string& id : containers) {
    if (const auto exec = started_by_.find(id); exec != started_by_.end())
      until = std::max(until, exec->second);
  }
  if (until > clock_.now()) co_await clock_.sleep_until(until);
  co_return hold;
}

}  // namespace dockherd::agent
