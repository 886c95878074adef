// Sockets for the herd's name server. They are kept here, too: while that starts, what
// containers ask waits in them and is answered a moment later.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/owned_descriptor.hpp"
#include "programs/net/links.hpp"
#include "programs/net/nft_tables.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::net {

class NameSockets {
 public:
  /// The addresses are noted in a file of that folder, unless it is empty.
  NameSockets(NftTables& rules, std::string state_folder)
      : rules_(rules), state_folder_(std::move(state_folder)) {}

  /// After a boot Docker starts containers before the agent runs. So that their first look-ups wait
  /// for it, this opens the sockets of the last run, whose bridges are not there yet.
  void restore(Links& links);
  Result<void> redirect(Links& links, const RedirectNames& wanted);
  /// A socket that stays this object's; the agent gets a copy.
  Result<int> bind(Links& links, const BindNames& wanted);

  /// Without an agent nobody answers: then containers had better be refused at once, and ask the
  /// next server.
  void close_all();
  bool empty() const { return sockets_.empty(); }

 private:
  Result<int> open(const BindNames& wanted);
  void save(Links& links) const;

  NftTables& rules_;
  std::string state_folder_;
  std::map<std::pair<IpAddress, bool>, OwnedDescriptor> sockets_;
};

}  // namespace dockherd::net
