// Finds the hosts to which a container can move.
#pragma once

#include "agent/runtime/host_chooser.hpp"
#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/standby_port.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

struct FittingHost {
  engine_api::HerdNode node;
  bool is_preferred = false;  ///< None of the container's preferences speaks against it.
};

/// Containers on their way, by hostname.
using Arrivals = std::map<std::string, std::size_t>;

class MoveHosts {
 public:
  MoveHosts(Herd& herd, const Daemons& daemons, HostChooser& chooser)
      : herd_(herd), daemons_(daemons), chooser_(chooser) {}

  /// One to sixteen hosts, the best first, for containers that go to one host together. Each of
  /// them has room there by itself. `named`: only this host, unless it is empty.
  asio::awaitable<Result<std::vector<FittingHost>>> for_group(const std::vector<MovePlan>& plans,
                                                              std::string named,
                                                              const Arrivals& arrivals) const;
  /// For a volume that no container mounts; may be none.
  std::vector<FittingHost> for_volume(const std::string& named) const;

  /// Creates this host's networks on the hosts that lack them.
  asio::awaitable<Result<void>> share_networks() const;

 private:
  asio::awaitable<Result<std::vector<FittingHost>>> fitting_hosts(const MovePlan& plan,
                                                                  std::string named,
                                                                  const Arrivals& arrivals) const;

  Herd& herd_;
  const Daemons& daemons_;
  HostChooser& chooser_;
};

/// Sorts the best hosts first: those that the container prefers, then those without a replica of
/// its service, then the emptiest.
void rank_hosts(std::vector<FittingHost>& hosts, const Herd& herd, const Arrivals& arrivals,
                std::string_view container);

/// Among equally preferred hosts, sorts those first that have a copy of all these volumes.
void prefer_standbys(std::vector<FittingHost>& hosts, const StandbyPort& standbys,
                     const std::vector<std::string>& volumes);

}  // namespace dockherd::agent
