#include "agent/runtime/routing_barrier.hpp"

#include "base/json_path.hpp"

namespace dockherd::agent {

namespace {

constexpr const char *topic_confirm_routing = "confirm-routing",
                     *topic_routing_confirmed = "routing-confirmed";
constexpr std::chrono::seconds max_confirmation_time{10};
/// Agents of earlier releases do not confirm, and usually need less than this.
constexpr std::chrono::seconds older_agents_routing_time{1};
constexpr std::chrono::milliseconds confirmation_poll_interval{10};

}  // namespace

RoutingBarrier::RoutingBarrier(Herd& herd, NetworkService& networks, IngressService& ingress)
    : herd_(herd), networks_(networks), ingress_(ingress) {
  herd.events.on_notice(topic_confirm_routing, [this](const NodeId& from, const std::string& body) {
    herd_.tasks.spawn("routing confirmation",
                      confirm(from, amount_at(json_or_null(body), {"ticket"})));
    return Result<void>();
  });
  herd.events.on_notice(
      topic_routing_confirmed, [this](const NodeId& from, const std::string& body) {
        const json answer = json_or_null(body);
        confirmed_[from] = std::max(confirmed_[from], amount_at(answer, {"ticket"}));
        if (member_at(answer, {"failed"}) == true) warn_of_old_routing(from);
        return Result<void>();
      });
  herd.events.peer_departed.connect(
      [this](const DepartedPeer& peer) { confirmed_.erase(peer.id); });
}

asio::awaitable<void> RoutingBarrier::confirm(NodeId asker, std::uint64_t ticket) {
  const bool is_applied = co_await wait_for_this_host();
  herd_.bus.notify(asker, topic_routing_confirmed,
                   dump_json(json{{"ticket", ticket}, {"failed", !is_applied}}));
}

/// A deploy goes on all the same. The failing proxy is a listed problem.
void RoutingBarrier::warn_of_old_routing(const NodeId& host) const {
  herd_.log->warn("a host may still send clients to a container that is stopping host={}",
                  loggable(herd_.hostname_of(host)));
}

asio::awaitable<bool> RoutingBarrier::wait_for_this_host() {
  const TimePoint deadline = herd_.clock.now() + max_confirmation_time;
  const bool has_ingress = co_await ingress_.flush(deadline);
  const bool has_names = co_await networks_.flush(deadline);
  co_return has_ingress&& has_names;
}

asio::awaitable<void> RoutingBarrier::wait_for_all_hosts() {
  const TimePoint began = herd_.clock.now();
  const std::uint64_t ticket = ++last_ticket_;
  std::set<NodeId> awaited;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    if (node != herd_.self()) awaited.insert(node);
  }
  herd_.bus.notify_all(topic_confirm_routing, dump_json(json{{"ticket", ticket}}));
  const bool is_applied = co_await wait_for_this_host();
  if (!is_applied) warn_of_old_routing(herd_.self());
  const auto is_done = [&](const NodeId& node) {
    const NodeStatus* const status = herd_.nodes.find(node);
    if (status == nullptr || confirmed_[node] >= ticket) return true;
    return (!status->applies_releases || herd_.silent_hosts.contains(node)) &&
           herd_.clock.now() - began >= older_agents_routing_time;
  };
  for (;;) {
    std::erase_if(awaited, is_done);
    if (awaited.empty() || herd_.clock.now() - began >= max_confirmation_time) break;
    co_await herd_.clock.sleep_for(confirmation_poll_interval);
  }
  for (const NodeId& node : awaited) warn_of_old_routing(node);
}

}  // namespace dockherd::agent
