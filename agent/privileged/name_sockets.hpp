// Sockets for the agent's name server. They are kept here, too: while the agent starts anew, what
// containers ask waits in them and is answered a moment later.
#pragma once

#include <chrono>
#include <map>
#include <utility>

#include "agent/privileged/links.hpp"
#include "agent/privileged/requests.hpp"
#include "base/owned_descriptor.hpp"

namespace dockherd::agent {

/// Where questions to port 53 are answered.
inline constexpr std::uint16_t names_port = 7453;

class NameSockets {
 public:
  /// A socket that stays this object's; the agent gets a copy.
  Result<int> bind(Links& links, const BindNames& wanted);

  /// Without an agent nobody answers: then containers had better be refused at once, and ask the
  /// next server.
  void close_all();
  bool empty() const { return sockets_.empty(); }

 private:
  std::map<std::pair<IpAddress, bool>, OwnedDescriptor> sockets_;
};

}  // namespace dockherd::agent
