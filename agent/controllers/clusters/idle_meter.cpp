#include "agent/controllers/clusters/idle_meter.hpp"

#include <algorithm>
#include "docker_client/container_stats.hpp"

namespace dockherd::agent {

namespace {

/// Thresholds for idleness. They are above zero because health checks use some CPU and network.
constexpr std::int64_t idle_cpu_percent = 3;
constexpr std::uint64_t idle_bytes = 2'048;

}  // namespace

void IdleMeter::watch(const std::string& id, Duration interval) {
  auto& last = samples_[id];
  if (!last) last = std::make_shared<Sample>();
  if (last->is_asked || herd_.clock.now() - last->asked < interval) return;
  last->is_asked = true;
  last->asked = herd_.clock.now();
  herd_.tasks.spawn("idle", measure(id, last));
}

asio::awaitable<void> IdleMeter::measure(std::string id, std::shared_ptr<Sample> last) {
  const HostDaemon own = daemons_.own();
  const auto text = co_await own.get("/containers/" + id + "/stats?stream=0&one-shot=1");
  const auto container = co_await own.inspect(id);
  last->is_asked = false;
  const auto stats = docker_client::decode_container_stats(text ? *text : "");
  if (!stats || !container) co_return;
  Sample now{last->asked, herd_.clock.now(),
             last->busy,  stats->cpu_nanoseconds,
             0,           member_at(*container, {"ExecIDs"})};
  for (const auto& network : stats->networks) now.sent += network.transmitted_bytes;
  // A health check is an exec too, but has a new id each time. So only an id that is seen twice is
  // an open shell.
  const bool has_shell = std::find_first_of(now.execs.begin(), now.execs.end(), last->execs.begin(),
                                            last->execs.end()) != now.execs.end();
  const auto allowed =
      static_cast<std::uint64_t>((now.taken - last->taken).count() / 100 * idle_cpu_percent);
  if (last->taken == TimePoint() || has_shell || now.cpu - last->cpu > allowed ||
      now.sent - last->sent > idle_bytes)
    now.busy = now.taken;
  *last = std::move(now);
}

std::int64_t IdleMeter::quiet_seconds(const std::string& id) const {
  const auto found = samples_.find(id);
  return found == samples_.end()
             ? 0
             : (found->second->taken - found->second->busy) / std::chrono::seconds(1);
}

void IdleMeter::forget_stopped() {
  std::erase_if(samples_, [this](const auto& each) {
    return !containers_.all().contains(each.first) ||
           containers_.all().at(each.first).state != "running";
  });
}

}  // namespace dockherd::agent
