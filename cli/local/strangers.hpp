// Agents whose beacons arrive here and that are not in the herd: most likely they should be. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "cli/health/diagnosis.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::cli {

/// Datagrams, each with the address of its sender.
using Beacons = std::map<std::string, std::string>;

/// This host's keys; empty: it has none. Nothing: we may not read them.
using OwnKeys = std::optional<trust::HerdKeys>;

/// Addresses of agents that have a key and are not in the herd.
struct Strangers {
  std::set<std::string> with_our_key;
  std::set<std::string> with_another;  ///< Or with any key, when ours is not known.
};

/// `known`: the addresses of the herd's agents on the bus, as list-nodes gives them:
/// "10.0.0.11:7401".
Strangers find_strangers(const Beacons& heard, const std::set<std::string>& known,
                         const OwnKeys& keys);

/// `nodes` of list-nodes, asked of this host.
Findings check_strangers(const Strangers& strangers, const OwnKeys& keys, const json& nodes);

}  // namespace dockherd::cli
