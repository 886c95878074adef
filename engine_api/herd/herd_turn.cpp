#include "engine_api/herd/herd_turn.hpp"

#include <utility>

#include "base/limits.hpp"

namespace dockherd::engine_api {

namespace {

using TurnTicket = std::shared_ptr<HerdPort::NameTicket>;

/// A claim ends by itself, in case its agent has died. A turn may take longer than that.
asio::awaitable<void> keep_turn(HerdPort& herd, Clock& clock, std::string subject,
                                std::weak_ptr<TurnTicket> turn) {
  TimePoint claimed = clock.now();
  while (!turn.expired()) {
    co_await clock.sleep_for(turn_look);
    const auto held = turn.lock();
    if (!held || clock.now() - claimed < limits::longest_create / 2) continue;
    held->reset();
    auto claim = co_await herd.claim_name(subject);
    if (!claim) co_return;
    *held = *std::move(claim);
    claimed = clock.now();
  }
}

}  // namespace

asio::awaitable<std::shared_ptr<void>> try_turn(HerdPort& herd, Clock& clock, TaskGroup& tasks,
                                                std::string subject) {
  auto claim = co_await herd.claim_name(subject);
  if (!claim) co_return nullptr;
  const auto turn = std::make_shared<TurnTicket>(std::exchange(*claim, nullptr));
  tasks.spawn("turn", keep_turn(herd, clock, std::move(subject), turn));
  co_return turn;
}

}  // namespace dockherd::engine_api
