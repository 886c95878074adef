#include "agent/network/address_forwarder.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// A daemon that restarts makes its bridges anew, and a firewall that restarts may flush all rules.
constexpr std::chrono::seconds forwarding_repeated_after{15}, forwarding_retried_after{2};
constexpr std::chrono::milliseconds max_forwarding_wait{3'000}, forwarding_poll_interval{2};

}  // namespace

void AddressForwarder::follow_table(bool is_whole) {
  is_whole_ = is_whole;
  is_due_ = true;
  if (!std::exchange(runs_, true)) tasks_.spawn("virtual IPs", run());
}

asio::awaitable<void> AddressForwarder::wait_until_applied() const {
  const TimePoint deadline = clock_.now() + max_forwarding_wait;
  while (runs_ && clock_.now() < deadline) co_await clock_.sleep_for(forwarding_poll_interval);
}

AddressForwarder::State AddressForwarder::state_of(std::uint32_t vni,
                                                   const std::string& address) const {
  const auto& all = table_.networks();
  if (std::ranges::find(all, vni, &NamedNetwork::vni) == all.end()) return State::failed;
  const auto network = networks_.find(vni);
  if (network == networks_.end()) return State::soon;
  if (network->second.forwarded.contains(address)) return State::forwarded;
  return network->second.has_failed || !runs_ ? State::failed : State::soon;
}

asio::awaitable<void> AddressForwarder::run() {
  while (std::exchange(is_due_, false)) {
    const std::vector<NamedNetwork> all = table_.networks();
    std::erase_if(networks_, [&all](const auto& each) {
      return std::ranges::find(all, each.second.id, &NamedNetwork::id) == all.end();
    });
    for (const NamedNetwork& network : all) co_await follow(network);
  }
  runs_ = false;
}

asio::awaitable<void> AddressForwarder::follow(NamedNetwork network) {
  OfNetwork& known = networks_[network.vni];
  known.id = network.id;
  const TimePoint now = clock_.now();
  const std::uint64_t changes = table_.directory().changes();
  const bool is_time = now >= known.again_at;
  if (std::exchange(known.planned_changes, changes) == changes && !is_time) co_return;
  net::SetVirtualAddresses wanted = known.plan.next(table_.directory(), network, now);
  const bool is_empty = wanted.addresses.empty();
  if (!known.sent && is_empty && !is_whole_) co_return;
  if (known.sent == wanted && (!is_time || (is_empty && known.forwarded.empty()))) co_return;
  net::NetRequest request = wanted;
  const auto answer = co_await links_.ask(std::move(request));
  if (!answer && !is_empty && !known.has_failed)
    log_->warn("virtual IPs are not forwarded network={} error={}", loggable(network.name),
               loggable(answer.error().message, 256));
  known.has_failed = !answer && !is_empty;
  known.again_at = now + (answer ? forwarding_repeated_after : forwarding_retried_after);
  if (answer) {
    known.forwarded.clear();
    for (const auto& each : wanted.addresses) known.forwarded.insert(each.address.to_string());
  }
  known.sent = std::move(wanted);
}

}  // namespace dockherd::agent
