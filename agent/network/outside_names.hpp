// Names that are not the herd's. They are asked of the host's name servers from the host, as Docker
// does: containers cannot reach a server on its loopback, or by IPv6 only.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "agent/network/own_networks.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

class OutsideNames {
 public:
  explicit OutsideNames(Clock& clock) : clock_(clock) {}

  /// The servers that the daemon would give a container. Their files are read once a second at
  /// most.
  const Resolvers& servers();
  /// Whether containers may depend on the agent to ask one of them.
  bool need_the_agent() {
    return !servers().loopback.empty() ||
           (!servers().reachable.empty() && servers().reachable.front().contains(':'));
  }

  /// The answer of the first of these servers that gives one; else empty.
  asio::awaitable<std::string> ask(std::vector<std::string> servers, std::string question,
                                   bool by_tcp);

 private:
  Clock& clock_;
  Resolvers servers_;
  TimePoint valid_until_{};
};

}  // namespace dockherd::agent
