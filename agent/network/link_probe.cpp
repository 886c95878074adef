#include "agent/network/link_probe.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "agent/network/port_probe.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds between_rounds{15}, after_a_failure{2};
/// A host that has just come back, or is about to be lost, fails a round or two.
constexpr int failures_that_count = 3;
constexpr std::chrono::seconds longest_answer{2};
constexpr std::uint16_t name_server_port = 53;

}  // namespace

void LinkProbe::start() {
  herd_.tasks.spawn("link probe", run());
}

std::set<std::string> LinkProbe::unreached() const {
  std::set<std::string> hosts;
  for (const auto& [node, rounds] : failures_) {
    if (rounds >= failures_that_count && herd_.nodes.find(node) != nullptr)
      hosts.insert(herd_.hostname_of(node));
  }
  return hosts;
}

/// One host after the other: this costs next to nothing, and nobody waits for it.
asio::awaitable<void> LinkProbe::run() {
  for (TimePoint whole_round = herd_.clock.now() + between_rounds;;) {
    co_await herd_.clock.sleep_until(failures_.empty() ? whole_round
                                                       : herd_.clock.now() + after_a_failure);
    const bool is_whole = herd_.clock.now() >= whole_round;
    // All networks take the same way, so one that has all hosts will do.
    std::map<NodeId, std::string> gateways;
    for (const OwnNetwork& network : linker_.own()) {
      auto others = directory_.gateways_of(network.vni);
      if (network.has_gateway && linker_.is_linked(network) && others.size() > gateways.size())
        gateways = std::move(others);
    }
    std::erase_if(failures_,
                  [&gateways](const auto& each) { return !gateways.contains(each.first); });
    for (const auto& [node, gateway] : gateways) {
      if (node == herd_.self() || (!is_whole && !failures_.contains(node))) continue;
      const bool reached = co_await answers(gateway);
      if (reached || herd_.nodes.find(node) == nullptr) {
        failures_.erase(node);
      } else if (++failures_[node] == failures_that_count) {
        herd_.log->warn("networks do not reach a host host={}", loggable(herd_.hostname_of(node)));
      }
    }
    if (is_whole) whole_round = herd_.clock.now() + between_rounds;
  }
}

asio::awaitable<bool> LinkProbe::answers(std::string gateway) {
  boost::system::error_code failure;
  asio::ip::make_address_v4(gateway, failure);
  if (failure) co_return true;  // It does not say where.
  const PortState state =
      co_await probe_port(herd_.clock, gateway, name_server_port, longest_answer);
  co_return state == PortState::open;
}

}  // namespace dockherd::agent
