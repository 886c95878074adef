// Finding peers by ZRE's UDP beacon (RFC 36). Must not know links or membership.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "bus/beacon_codec.hpp"
#include "bus/bus_keys.hpp"
#include "bus/discovery.hpp"
#include "bus/network_interface.hpp"

namespace dockherd::bus {

struct BeaconSettings {
  NetworkInterface interface = loopback_interface();
  std::uint16_t port = beacon_udp_port;  ///< Beacons are sent from and to this port.
  Duration announce_interval = std::chrono::milliseconds(1'000);
  /// With keys, only beacons from owners of the herd's key are accepted. Null: all beacons.
  std::shared_ptr<const BusKeys> keys;
  /// For an interface without broadcasts: the hosts to which beacons are sent one by one.
  std::function<std::vector<asio::ip::address_v4>()> hosts = nullptr;
};

struct BeaconCounters {
  std::uint64_t sent = 0;
  std::uint64_t send_errors = 0;
  std::uint64_t received = 0;  ///< From peers; not our own.
  std::uint64_t ignored = 0;   ///< No beacon, another version, or from outside the subnet.
  std::uint64_t forged = 0;    ///< With another key than the herd's, or with none.
};

/// Broadcasts our beacon and receives those of the interface's subnet. It sends from
/// ADDRESS:5670, as deployed peers do. It listens on 0.0.0.0:5670 and ignores senders of other
/// subnets, so that two interfaces do not mix and an address that is briefly gone does no harm. On
/// loopback it listens on 127.255.255.255:5670, which no other machine can reach. Errors are logged
/// when they begin and when they end; discovery goes on.
/// Lifecycle: start(), stop() or the destructor. Port 0 is sent at stop().
class BeaconDiscovery final : public Discovery {
 public:
  BeaconDiscovery(asio::any_io_executor executor, BeaconSettings settings, Logger log);
  ~BeaconDiscovery() override;
  BeaconDiscovery(const BeaconDiscovery&) = delete;
  BeaconDiscovery& operator=(const BeaconDiscovery&) = delete;

  void start(DiscoveryListener& listener, const NodeId& self, const std::string& endpoint) override;
  void stop() override;
  std::string_view name() const override { return "beacon"; }

  const BeaconCounters& counters() const;

 private:
  class Core;
  std::shared_ptr<Core> core_;  // Handlers on the event loop share it and may outlive this.
};

}  // namespace dockherd::bus
