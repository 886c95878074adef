#include "agent/ingress/ingress_relay.hpp"

#include "agent/network/port_probe.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds longest_port_probe{1};

}  // namespace

asio::awaitable<bool> IngressRelay::is_refused_by(Clock& clock, IngressTarget target) {
  const PortState state =
      co_await probe_port(clock, target.address, target.port, longest_port_probe);
  co_return state == PortState::refused;
}

}  // namespace dockherd::agent
