// Sockets for the agent's name server. They are kept here, too: while the agent starts anew, what
// containers ask waits in them and is answered a moment later.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <utility>

#include "agent/privileged/links.hpp"
#include "agent/privileged/requests.hpp"
#include "base/owned_descriptor.hpp"

namespace dockherd::agent {

/// Where questions to port 53 are answered.
inline constexpr std::uint16_t names_port = 7453;

class NameSockets {
 public:
  /// The addresses are noted in a file of that folder, unless it is empty.
  explicit NameSockets(std::string state_folder) : state_folder_(std::move(state_folder)) {}

  /// After a boot Docker starts containers before the agent runs. So that their first look-ups wait
  /// for it, this opens the sockets of the last run, whose bridges are not there yet.
  void restore(Links& links);
  static Result<void> redirect(Links& links, const RedirectNames& wanted);
  /// A socket that stays this object's; the agent gets a copy.
  Result<int> bind(Links& links, const BindNames& wanted);

  /// Without an agent nobody answers: then containers had better be refused at once, and ask the
  /// next server.
  void close_all();
  bool empty() const { return sockets_.empty(); }

 private:
  Result<int> open(const BindNames& wanted);
  void save() const;

  std::string state_folder_;
  std::map<std::pair<IpAddress, bool>, OwnedDescriptor> sockets_;
};

}  // namespace dockherd::agent
