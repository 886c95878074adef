#include "agent/controllers/health/care_service.hpp"

#include "agent/controllers/health/cpu_controller.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds care_look{1};

}  // namespace

CareService::CareService(const MoveParts& parts, Wards& wards, Mover& mover,
                         const placement::ShareLedger& shares, LinkPort* links)
    : parts_(parts), health_(parts, wards, mover), disks_(parts, wards), bandwidths_(wards, links) {
  Herd& herd = parts.herd;
  herd.tasks.spawn("disk limits",
                   repeat(herd.settings.disk_interval, [this] { return disks_.look(); }));
  herd.tasks.spawn("own CPUs",
                   repeat(care_look, [&parts, &shares] { return keep_cpus_apart(parts, shares); }));
  herd.tasks.spawn(
      "health", repeat(care_look, [this]() -> asio::awaitable<void> { co_return health_.look(); }));
  herd.tasks.spawn("bandwidth",
                   repeat(care_look, [this, &herd] { return bandwidths_.look(herd.clock.now()); }));
}

asio::awaitable<void> CareService::repeat(Duration pause,
                                          std::function<asio::awaitable<void>()> look) {
  for (Duration took{};;) {
    // A daemon that takes long to walk its disk is not kept at it.
    co_await parts_.pause(std::max(pause, 3 * took));
    const TimePoint began = parts_.herd.clock.now();
    if (parts_.herd.own_status().daemon_up && !parts_.herd.stopping) co_await look();
    took = parts_.herd.clock.now() - began;
  }
}

}  // namespace dockherd::agent
