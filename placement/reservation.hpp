// What a container is reserved on its host (memory, CPUs, published ports), and the sum of it over
// the containers of one host. Must not know where containers come from.
//
// Which containers hold what, as in Classic Swarm except for ports:
//   memory, CPUs, slots  every container that the host has, running or not, except dead ones, which
//                        only wait for their removal
//   ports                a container that runs, is paused or restarts, and one that was created and
//                        waits for its start. Classic Swarm let exited ones hold theirs, too; then
//                        docker-compose, which creates the new container before it removes the old
//                        one, could not put it onto the same host.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json_reader.hpp"
#include "base/resources.hpp"

namespace dockherd::placement {

/// A port of the host that a container publishes; of a range it takes one that is free.
struct PortClaim {
  std::string ip;  ///< Empty: every address of the host.
  std::uint16_t first = 0;
  std::uint16_t last = 0;  ///< The same as `first` unless it is a range.
  std::string protocol;    ///< "tcp", "udp", "sctp".

  auto operator<=>(const PortClaim&) const = default;
};

struct Reservation : Resources {
  std::vector<PortClaim> ports;
  bool by_shares = false;  ///< The CPUs were asked for by CpuShares.
  /// Ports that a container in the host's network exposes, as by `--net=host --expose=80`. They are
  /// refused to containers that expose them, too, but not to those that publish them: images expose
  /// ports that their programs may not use.
  std::vector<PortClaim> exposed = {};

  bool operator==(const Reservation&) const = default;
};

/// How much of `capacity` may be reserved. `overcommit` is a fraction, as 0.05.
std::int64_t with_overcommit(std::int64_t capacity, double overcommit);

/// CpuShares from here on are Docker's weights; below, a number of CPUs.
inline constexpr std::int64_t shares_that_are_weights = 128;

/// Reads the HostConfig of a create body or of an inspection. CPUs are NanoCpus (--cpus); where
/// there are none, CpuShares below 128 are a number of CPUs, as Classic Swarm read `-c 2`, while
/// those above are Docker's weights (512, 1024…) and reserve nothing. Ports that the daemon
/// chooses, and those of containers in the host's or another container's network, are not claimed.
/// What is of a wrong type is left for the daemon to refuse. When there are more ports than
/// most_claimed_ports, the first ones are claimed.
Reservation reservation_of(const json& host_config);

/// {"ExposedPorts": {"80/tcp": {}}}, of a container or an image, as claims of the host's ports.
std::vector<PortClaim> exposed_ports(const json& config);

/// The same from the whole body of POST /containers/create, with the ports that it exposes.
Reservation reservation_of_create(const json& body);

/// As many as an address has: no host can give more to a container. Ranges count in full.
inline constexpr std::size_t most_claimed_ports = 65'536;
bool claims_too_many_ports(const json& host_config);

/// The same from the answer to GET /containers/{id}/json. If the container has its ports already,
/// these count, also those that the daemon chose.
Reservation reservation_of_inspection(const json& inspection);

/// Whether a container in this state ("running", "exited"…) keeps others from its ports.
bool holds_ports(std::string_view state);

/// Whether a container in this state counts at all. Not when it is "dead" or in "removing".
bool holds_resources(std::string_view state);

/// The engine label containerslots=N: how many containers the host takes. Nothing without the label
/// or when it is no number, as in Classic Swarm.
std::optional<std::size_t> container_slots(const std::map<std::string, std::string>& labels);

/// What one host has reserved for each of its containers. Its own agent keeps this, and checks it
/// before a create.
class ReservationLedger {
 public:
  /// Adds the container, or replaces what was known of it.
  void put(const std::string& id, Reservation reservation, bool with_ports);
  void remove(const std::string& id);
  bool contains(const std::string& id) const { return entries_.contains(id); }
  void clear();
  /// Sets the ports that the host itself uses, which no container gets.
  void keep(std::vector<PortClaim> ports);

  const Resources& totals() const { return totals_; }

  /// The reason why one more container does not fit: "memory: 900 MiB of 1000 MiB are reserved, 200
  /// MiB more asked, overcommit 5 %". `overcommit` is a fraction (0.05). Nothing when it fits.
  std::optional<std::string> why_not(const Reservation& asked, const Resources& capacity,
                                     double overcommit, std::optional<std::size_t> slots) const;

 private:
  struct Entry {
    Reservation reservation;
    bool with_ports = false;
  };
  using Port = std::pair<std::uint16_t, std::string>;  // And protocol.

  void release(const Entry& entry);
  std::optional<std::string> port_refusal_for(const Reservation& asked) const;
  bool is_taken(const std::string& ip, const Port& port) const;
  bool is_taken(const PortClaim& claim) const;

  std::map<std::string, Entry> entries_;
  std::map<Port, std::multiset<std::string>> taken_;  // On which addresses, one for each claim.
  std::multiset<Port> exposed_;                       // In the host's network.
  std::vector<PortClaim> kept_;
  Resources totals_;
};

}  // namespace dockherd::placement
