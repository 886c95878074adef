#include "agent/runtime/client_drain.hpp"

#include <algorithm>

#include "agent/network/dns_message.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds drain_poll_interval{50}, announcement_poll_interval{10};
constexpr std::chrono::seconds max_announcement_time{5};
/// Clients may keep a container's own address for as long as the name server's answers are valid.
constexpr std::chrono::seconds name_cache_time{dns_ttl_seconds};
constexpr std::chrono::seconds default_stop_timeout{10}, max_drain_timeout{3'600};

}  // namespace

Duration drain_timeout_of(const json& inspection) {
  const json& timeout = member_at(inspection, {"Config", "StopTimeout"});
  if (!timeout.is_number_integer() || timeout < 0) return default_stop_timeout;
  return std::min(std::chrono::seconds(timeout.get<std::int64_t>()), max_drain_timeout);
}

std::string ClientDrain::helper_of(const std::string& container) const {
  return helpers_.name_for("drain", container.substr(0, 12));
}

bool ClientDrain::gets_clients(const std::string& container) const {
  return ingress_.table().find(herd_.self(), container) != nullptr ||
         !networks_.directory().endpoints_of(herd_.self(), container).empty();
}

bool ClientDrain::is_announced_as_ready(const std::string& container) const {
  const model::ServedContainer* const served = ingress_.table().find(herd_.self(), container);
  return (served != nullptr && served->is_ready) ||
         !std::ranges::all_of(networks_.directory().endpoints_of(herd_.self(), container),
                              &Endpoint::is_unhealthy);
}

asio::awaitable<void> ClientDrain::drain_leaving(std::string container, Duration timeout) {
  const TimePoint deadline = herd_.clock.now() + max_announcement_time;
  while (is_announced_as_ready(container) && herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(announcement_poll_interval);
  co_await barrier_.wait_for_all_hosts();
  TimePoint not_before = herd_.clock.now();
  const auto endpoints = networks_.directory().endpoints_of(herd_.self(), container);
  if (std::ranges::contains(endpoints, "", &Endpoint::virtual_address))
    not_before += name_cache_time;
  co_await wait_for_clients(std::move(container), timeout, not_before);
}

asio::awaitable<std::shared_ptr<void>> ClientDrain::drain_replica(std::string container,
                                                                  Duration timeout) {
  const model::ServedContainer* const served = ingress_.table().find(herd_.self(), container);
  if (served == nullptr || !ingress_.table().has_replica_of(*served)) co_return nullptr;
  std::shared_ptr<void> withdrawal = ingress_.withdraw(container);
  co_await barrier_.wait_for_all_hosts();
  co_await wait_for_clients(std::move(container), timeout, herd_.clock.now());
  co_return withdrawal;
}

asio::awaitable<void> ClientDrain::wait_for_clients(std::string container, Duration timeout,
                                                    TimePoint not_before) {
  const HostDaemon own = helpers_.daemon();
  const std::string helper = helper_of(container);
  const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(timeout).count();
  json body;
  body["Cmd"] = json::array({"drain", std::to_string(milliseconds)});
  body["HostConfig"]["NetworkMode"] = "container:" + container;
  Result<void> done = co_await helpers_.create(helper, std::move(body));
  co_await herd_.clock.sleep_until(not_before);
  if (done) done = co_await own.tell(helper, "start");
  for (const TimePoint deadline = herd_.clock.now() + timeout;
       done && herd_.clock.now() < deadline;) {
    const auto inspection = co_await own.inspect(helper);
    if (!inspection || member_at(*inspection, {"State", "Running"}) != true) break;
    co_await herd_.clock.sleep_for(drain_poll_interval);
  }
  if (!done)
    herd_.log->warn("a container's clients are not waited for name={} error={}",
                    herd_.name_of(container), loggable(done.error().message, 256));
  co_await own.discard(helper);
}

asio::awaitable<Result<void>> ClientDrain::remove_helper(std::string container) {
  const HostDaemon own = helpers_.daemon();
  const std::string helper = helper_of(container);
  if (herd_.directory.named(helper).candidates.empty()) co_return Result<void>();
  co_return co_await own.discard(helper);
}

}  // namespace dockherd::agent
