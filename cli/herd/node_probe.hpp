// Finds out whether a host that has been silent for long is alive. A frozen machine accepts
// connections and answers nothing, and a create may take ten minutes. To tell them apart, the host
// is sent a request that every live host answers at once.
#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

#include "cli/herd/herd_target.hpp"

namespace dockherd::cli {

/// What all transfers of a client together know about the hosts of its target.
class NodeProbe {
 public:
  using Moment = std::chrono::steady_clock::time_point;

  /// `target` outlives it.
  explicit NodeProbe(const HerdTarget& target) : target_(target), nodes_(target.addresses.size()) {}

  /// Something has come from the host.
  void heard(std::size_t address);
  /// Whether the host seems dead to a caller that has waited since `waiting_since`. After five
  /// seconds of silence the host is probed, with a timeout of five seconds. It seems dead after
  /// three unanswered probes in a row.
  bool seems_dead(std::size_t address, Moment waiting_since);

 private:
  struct Node {
    Moment heard{};
    Moment asked{};
    unsigned unanswered = 0;  ///< Probes in a row.
  };

  const HerdTarget& target_;
  std::vector<Node> nodes_;  ///< By address.
};

}  // namespace dockherd::cli
