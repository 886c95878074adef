#include "agent/controllers/health/health_controller.hpp"

#include "agent/runtime/own_containers.hpp"

namespace dockherd::agent {

namespace {

using placement::Cure;

/// Also long enough for a move to see that its new container is unhealthy.
constexpr std::chrono::seconds first_cure_pause{2};
constexpr std::chrono::seconds longest_cure_pause{300}, cured_after{600};
constexpr unsigned restarts_before_move = 2;
constexpr std::size_t treated_at_once = 8;

}  // namespace

Cure Treatment::due(const Ward& ward, TimePoint now) {
  const auto note = [now](std::optional<TimePoint>& since, bool is_so) {
    since = is_so ? std::optional(since.value_or(now)) : std::nullopt;
  };
  note(healthy_since_, ward.is_healthy);
  note(unhealthy_since_, ward.is_unhealthy);
  if (healthy_since_) in_vain_ = moves_ = 0;
  if (healthy_since_ && now - *healthy_since_ >= cured_after) restarts_ = 0;
  const auto pause =
      std::min(first_cure_pause * (1 << std::min(restarts_, 10u)), longest_cure_pause);
  if (!unhealthy_since_ || now - *unhealthy_since_ < pause || ward.care.cure == Cure::ignore)
    return Cure::ignore;
  // A move succeeds only if it is healthy there. When it has failed, the host is hardly the
  // trouble.
  return ward.care.cure == Cure::move && in_vain_ >= restarts_before_move << (2 * moves_)
             ? Cure::move
             : Cure::restart;
}

void Treatment::done(Cure cure) {
  unhealthy_since_.reset();
  if (cure == Cure::move) {
    ++moves_;
  } else {
    ++restarts_;
    ++in_vain_;
  }
}

HealthKeeper::HealthKeeper(Herd& herd, const OwnContainers& own_containers, Wards& wards,
                           Mover& mover, ControlLoop& loop)
    : herd_(herd), own_containers_(own_containers), wards_(wards), mover_(mover), loop_(loop) {
  loop.add_for_host("health", std::chrono::seconds(1), [this] { reconcile(); });
}

void HealthKeeper::reconcile() {
  const auto is_gone = [this](const auto& each) { return !wards_.all().contains(each.first); };
  std::erase_if(treatments_, is_gone);
  std::erase_if(restarted_, is_gone);
  for (const auto& [id, ward] : wards_.all()) {
    if (!loop_.is_free("health/" + id) || ward.serves_a_move) continue;
    const Cure cure = treatments_[id].due(ward, herd_.clock.now());
    if (treatments_[id].restarts() == 0) wards_.warn(id, "health", "");
    if (cure == Cure::ignore || under_way_ >= treated_at_once || mover_.is_busy(id)) continue;
    ++under_way_;
    loop_.begin("health/" + id, treat(id, cure));
  }
}

/// A restart would undo a stop that somebody has begun.
asio::awaitable<bool> HealthKeeper::is_to_be_treated(std::string id) {
  const HostDaemon own = own_containers_.daemon();
  const auto inspection = co_await own.inspect(id);
  if (!inspection || !wards_.all().contains(id) || mover_.is_busy(id)) co_return false;
  const auto signalled = wards_.all().at(id).signalled;
  const bool may_stop =
      signalled > restarted_[id] &&
      herd_.clock.now() - *signalled < stop_timeout_of(*inspection) + first_cure_pause;
  const SeenContainer seen = seen_in(*inspection);
  co_return !may_stop && seen.runs && seen.health == "unhealthy";
}

asio::awaitable<Result<void>> HealthKeeper::treat(std::string id, Cure cure) {
  const bool is_due = co_await is_to_be_treated(id);
  if (is_due) treatments_[id].done(cure);
  if (is_due && cure == Cure::move) {
    wards_.warn(id, "health", "restarts have not helped, so another host is tried");
    MoveStatus wish = mover_.wish(id, wards_.all().at(id).owner);
    if (!herd_.is_admins(wish.owner)) wish.user = {wish.owner, trust::Role::operator_};
    mover_.begin({wish});
  } else if (is_due) {
    wards_.warn(id, "health", "unhealthy: restart " + std::to_string(treatments_[id].restarts()));
    const auto done = co_await own_containers_.act_on(id, ContainerAction::restart);
    restarted_[id] = herd_.clock.now();
    if (!done)
      wards_.warn(id, "health", "unhealthy, and its restart has failed: " + done.error().message);
  }
  --under_way_;
  co_return Result<void>();  // Treatment has the pauses between tries.
}

}  // namespace dockherd::agent
