// Serves the agent's requests, one after the other, on a Unix socket. Who may open the socket is
// decided by its permissions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "programs/net/connection_resets.hpp"
#include "programs/net/links.hpp"
#include "programs/net/local_ports.hpp"
#include "programs/net/mesh.hpp"
#include "programs/net/name_sockets.hpp"
#include "programs/net/port_guard.hpp"
#include "programs/net/redirects.hpp"
#include "programs/net/virtual_addresses.hpp"

namespace dockherd::net {

class NetServer {
 public:
  /// `state_folder`: see NameSockets and Mesh.
  NetServer(Links links, OwnedDescriptor listener, std::string state_folder)
      : links_(std::move(links)),
        listener_(std::move(listener)),
        names_(rules_, state_folder),
        mesh_(rules_, std::move(state_folder)) {}

  /// Returns when waiting fails, with the reason.
  Error run();

 private:
  struct Answer {
    Result<std::vector<std::string>> words;
    int descriptor = -1;  ///< Goes with the answer.
  };

  void each_second();
  void accept();
  /// False when the client is gone.
  bool serve(int client);
  Answer carry_out(const std::string& text);
  Answer carry_out(const ConnectBridge& request);
  Answer carry_out(const Disconnect& request);
  Answer carry_out(const ListConnected& request);
  Answer carry_out(const TakeOnlyFrom& request);
  Answer carry_out(const OpenTunnel& request);
  Answer carry_out(const SetTunnelHosts& request);
  Answer carry_out(const BindNames& request);
  Answer carry_out(const RedirectPorts& request);
  Answer carry_out(const CloseToBridges& request);
  Answer carry_out(const LimitRates& request);
  Answer carry_out(const SetTunnelMtu& request);
  Answer carry_out(const RedirectNames& request);
  Answer carry_out(const SetMesh& request);
  Answer carry_out(const GuardPorts& request);
  Answer carry_out(const CountDropped& request);
  Answer carry_out(const SetVirtualAddresses& request);
  Answer carry_out(const SetLocalPorts& request);
  Answer carry_out(const ResetConnections& request);
  Answer carry_out(const DropSession& request);
  Answer carry_out(const ListBrokenLinks& request);

  Links links_;
  OwnedDescriptor listener_;
  std::vector<OwnedDescriptor> clients_;
  NftTables rules_;
  NameSockets names_;
  Redirects redirects_{rules_};
  LocalPorts local_ports_{links_, rules_, redirects_};
  VirtualAddresses virtual_addresses_{rules_};
  PortGuard guard_{rules_};
  ConnectionResets resets_{rules_};
  Mesh mesh_;
  std::optional<CountDropped> counted_;
  bool has_seen_dockers_rules_ = false;  // With iptables-legacy nft never shows them.
  int seconds_alone_ = 0;                // Without a client.
  unsigned seconds_ = 0;
  bool had_client_ = false;
  std::string mesh_failure_;
};

/// A socket for agents at that path. Its directory must exist; what was at the path is replaced.
Result<OwnedDescriptor> listen_at(const std::string& path);

}  // namespace dockherd::net
