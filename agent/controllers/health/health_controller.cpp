#include "agent/controllers/health/health_controller.hpp"

#include "agent/runtime/own_containers.hpp"

namespace dockherd::agent {

namespace {

using placement::Remedy;

/// Also long enough for a move to notice that its new container is unhealthy.
constexpr std::chrono::seconds first_remedy_pause{2};
constexpr std::chrono::seconds longest_remedy_pause{300}, recovered_after{600};
constexpr unsigned restarts_before_move = 2;
constexpr std::size_t remedies_at_once = 8;

}  // namespace

Remedy RemedyHistory::due(const MonitoredContainer& container, TimePoint now) {
  const auto note = [now](std::optional<TimePoint>& since, bool is_so) {
    since = is_so ? std::optional(since.value_or(now)) : std::nullopt;
  };
  note(healthy_since_, container.is_healthy);
  note(unhealthy_since_, container.is_unhealthy);
  if (healthy_since_) in_vain_ = moves_ = 0;
  if (healthy_since_ && now - *healthy_since_ >= recovered_after) restarts_ = 0;
  const auto pause =
      std::min(first_remedy_pause * (1 << std::min(restarts_, 10u)), longest_remedy_pause);
  if (!unhealthy_since_ || now - *unhealthy_since_ < pause ||
      container.policy.remedy == Remedy::ignore)
    return Remedy::ignore;
  // Each failed move quadruples the restarts before the next one: the container was unhealthy on
  // another host too, so the host is probably not the cause.
  return container.policy.remedy == Remedy::move && in_vain_ >= restarts_before_move << (2 * moves_)
             ? Remedy::move
             : Remedy::restart;
}

void RemedyHistory::done(Remedy remedy) {
  unhealthy_since_.reset();
  if (remedy == Remedy::move) {
    ++moves_;
  } else {
    ++restarts_;
    ++in_vain_;
  }
}

HealthController::HealthController(Herd& herd, const OwnContainers& own_containers,
                                   MonitoredContainers& monitored, Mover& mover, ControlLoop& loop)
    : herd_(herd),
      own_containers_(own_containers),
      monitored_(monitored),
      mover_(mover),
      loop_(loop) {
  loop.add_for_host("health", std::chrono::seconds(1), [this] { reconcile(); });
}

void HealthController::reconcile() {
  const auto is_gone = [this](const auto& each) { return !monitored_.all().contains(each.first); };
  std::erase_if(histories_, is_gone);
  std::erase_if(restarted_, is_gone);
  for (const auto& [id, container] : monitored_.all()) {
    if (!loop_.is_free("health/" + id) || container.serves_a_move) continue;
    const Remedy remedy = histories_[id].due(container, herd_.clock.now());
    if (histories_[id].restarts() == 0) monitored_.warn(id, fault_kinds::health, "");
    if (remedy == Remedy::ignore || under_way_ >= remedies_at_once || mover_.is_busy(id)) continue;
    ++under_way_;
    loop_.begin("health/" + id, apply_remedy(id, remedy));
  }
}

/// Checks again just before acting, because a restart would undo a stop that somebody has started.
asio::awaitable<bool> HealthController::still_needs_remedy(std::string id) {
  const HostDaemon own = own_containers_.daemon();
  const auto inspection = co_await own.inspect(id);
  if (!inspection || !monitored_.all().contains(id) || mover_.is_busy(id)) co_return false;
  const auto signalled = monitored_.all().at(id).signalled;
  const bool may_stop =
      signalled > restarted_[id] &&
      herd_.clock.now() - *signalled < stop_timeout_of(*inspection) + first_remedy_pause;
  const SeenContainer seen = seen_in(*inspection);
  co_return !may_stop && seen.runs && seen.health == "unhealthy";
}

asio::awaitable<Result<void>> HealthController::apply_remedy(std::string id, Remedy remedy) {
  const bool is_due = co_await still_needs_remedy(id);
  if (is_due) histories_[id].done(remedy);
  if (is_due && remedy == Remedy::move) {
    monitored_.warn(id, fault_kinds::health, "restarts have not helped, so another host is tried");
    MoveStatus request = mover_.new_move(id, monitored_.all().at(id).owner);
    if (!herd_.is_admins(request.owner)) request.user = {request.owner, trust::Role::operator_};
    mover_.begin({request});
  } else if (is_due) {
    monitored_.warn(id, fault_kinds::health,
                    "unhealthy: restart " + std::to_string(histories_[id].restarts()));
    const auto done = co_await own_containers_.act_on(id, ContainerOperation::restart);
    restarted_[id] = herd_.clock.now();
    if (!done)
      monitored_.warn(id, fault_kinds::health,
                      "unhealthy, and restarting it failed: " + done.error().message);
  }
  --under_way_;
  co_return Result<void>();  // No backoff by the loop: RemedyHistory has the pauses.
}

}  // namespace dockherd::agent
