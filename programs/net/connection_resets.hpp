// Resets the TCP connections that this host and its containers have with a peer that is gone.
//
// A socket accepts a reset only with the exact sequence number, and one that waits for an answer
// sends nothing that would reveal it. So the socket gets a SYN in its peer's name. It answers with
// an ACK (RFC 5961, section 4), and a temporary nftables rule answers that with the reset.
#pragma once

#include <vector>

#include "programs/net/flows.hpp"
#include "programs/net/nft_tables.hpp"

namespace dockherd::net {

class ConnectionResets {
 public:
  explicit ConnectionResets(NftTables& rules) : rules_(rules) {}

  /// Returns the number of connections.
  Result<std::size_t> begin(const ResetConnections& request);
  /// To be called each second. Sends the packets again, and removes the rules in the end.
  Result<void> repeat();

 private:
  struct Batch {
    std::vector<FlowTuple> connections;  // As the sockets on this host send.
    bool only_probes = false;
    unsigned rounds = 0;
  };

  Result<void> write_rules();
  static Result<void> send_round(Batch& batch);

  NftTables& rules_;
  std::vector<Batch> batches_;
};

}  // namespace dockherd::net
