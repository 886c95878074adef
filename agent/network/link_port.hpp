// Port: dockherd-net, which changes this host's network.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "programs/net/requests.hpp"

namespace dockherd::agent {

struct LinkAnswer {
  std::vector<std::string> words;
  int descriptor = -1;  ///< The caller's own now; -1: none came.
};

class LinkPort {
 public:
  virtual ~LinkPort() = default;

  /// Fails with not_sent when the program is not there, and with declined when it refuses.
  virtual boost::asio::awaitable<Result<LinkAnswer>> ask(net::NetRequest request) = 0;
};

}  // namespace dockherd::agent
