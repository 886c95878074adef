// Port: the server that answers containers' questions for names, in the agent or in its proxy.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <set>

#include "agent/network/name_table.hpp"

namespace dockherd::agent {

class NamesPort {
 public:
  using Gateways = std::set<std::string>;

  virtual ~NamesPort() = default;

  /// Returns the addresses at which names are served now. After a failure it has to be told
  /// everything again.
  virtual boost::asio::awaitable<Result<Gateways>> tell(NamesUpdate update) = 0;
};

}  // namespace dockherd::agent
