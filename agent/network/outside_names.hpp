// Names that are not the herd's. Containers ask the host's name servers for them, as they would
// without the herd. They cannot reach a server on the host's loopback: there the agent asks for
// them.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "agent/network/own_networks.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

/// One thread only.
class OutsideNames {
 public:
  explicit OutsideNames(Clock& clock) : clock_(clock) {}

  /// The servers that the daemon would give a container. Their files are read once a second at
  /// most.
  const Resolvers& servers();
  /// Whether containers may depend on the agent to ask one of them.
  bool need_the_agent() { return !servers().loopback.empty(); }

  /// The answer of the first of these servers that gives one; else empty.
  asio::awaitable<std::string> ask(std::vector<std::string> servers, std::string question,
                                   bool by_tcp);

 private:
  Clock& clock_;
  Resolvers servers_;
  TimePoint valid_until_{};
};

}  // namespace dockherd::agent
