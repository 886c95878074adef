// What the name server knows, and how an agent tells it. The server may outlive the agent. The next
// agent knows little at first, so what the last one has told stays until there is better knowledge.
// Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/network/name_asker.hpp"
#include "agent/network/network_directory.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

/// A network at whose gateway names are served.
struct NamedNetwork {
  std::string id, name;
  std::uint32_t vni = 0;
  std::string gateway, subnet;

  bool operator==(const NamedNetwork&) const = default;
};

struct HostNames {
  std::string hostname;
  bool is_away = false;  ///< Its agent does not answer; its containers may still run.
  bool is_gone = false;  ///< The host is forgotten, and so are its names.
  NetworksNotice all;
};

using NameAskers = std::map<std::string, NameAsker>;  ///< By container id.

/// What has changed; the rest is left out.
struct NamesUpdate {
  bool is_first = false;  ///< The first update since the agent has started.
  std::optional<std::vector<NamedNetwork>> networks;
  std::optional<NameAskers> askers;
  std::map<NodeId, HostNames> hosts;
  std::optional<DeclaredNames> declared = {};
  bool waits_for_rules = false;  ///< It is answered only when the virtual IPs follow the table.

  bool changes_nothing() const {
    return !is_first && !networks && !askers && !declared && hosts.empty();
  }
};

class NameTable {
 public:
  /// Also drops what has become too old, so the agent calls it each second. Nothing is dropped
  /// while there is no agent.
  void apply(const NamesUpdate& update, TimePoint now);
  /// An update that gives an empty table the same contents.
  NamesUpdate everything() const;

  const NetworkDirectory& directory() const { return directory_; }
  const std::vector<NamedNetwork>& networks() const { return networks_; }
  const NameAskers& askers() const { return askers_; }

 private:
  struct Host {
    std::string hostname;
    TimePoint first_told{};
    std::optional<TimePoint> inherited = {};  ///< Since then only an earlier agent has told of it.
  };

  void drop_inherited(TimePoint now);

  NetworkDirectory directory_;
  std::map<NodeId, Host> hosts_;
  std::vector<NamedNetwork> networks_;
  NameAskers askers_;  // `told_askers_`, and for a while those of the previous agent.
  NameAskers told_askers_;
  DeclaredNames told_declared_;  // The directory also has those of the previous agent, for as long.
  std::optional<TimePoint> askers_told_at_;  // When the present agent first told of askers.
  bool has_inherited_askers_ = false;
};

}  // namespace dockherd::agent
