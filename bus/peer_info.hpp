// What is known of a peer, and after which times a silent one is lost. Shared by the event bus and
// the pure parts below it.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "bus/round_trips.hpp"

namespace dockherd::bus {

/// Header names of our HELLO (RFC 36 headers; at most 255 bytes a key).
inline constexpr std::string_view header_version = "X-DOCKHERD-VERSION";
/// "MAJOR.MINOR" of what agents say to each other (bus/PROTOCOL.md). Without it they speak 1.0.
inline constexpr std::string_view header_protocol = "X-DOCKHERD-PROTOCOL";
inline constexpr std::string_view header_herd = "X-DOCKHERD-HERD";
inline constexpr std::string_view header_http = "X-DOCKHERD-HTTP";
/// Where other agents send HTTP requests, if not to the address for clients.
inline constexpr std::string_view header_agents = "X-DOCKHERD-AGENTS";
inline constexpr std::string_view header_hostname = "X-DOCKHERD-HOSTNAME";

/// The protocol of this agent. Another major version is refused; minor versions are compatible.
inline constexpr std::string_view protocol_major = "1";
inline constexpr std::string_view protocol_minor = "0";

/// The reason given for the loss of a peer that left in order.
inline constexpr std::string_view reason_goodbye = "said goodbye";

/// Times of the failure detector. With the defaults a frozen agent is lost after at most
/// probe_period + 3 * probe_timeout + suspicion = 1.85 s, in a herd of any size.
struct LivenessSettings {
  Duration probe_period = std::chrono::milliseconds(650);  ///< Silence of the neighbour until PING.
  Duration probe_timeout = std::chrono::milliseconds(200);  ///< PING until PING-OK is missed.
  Duration suspicion = std::chrono::milliseconds(600);      ///< Suspect until lost.
  Duration evasive = std::chrono::milliseconds(5'000);      ///< Foreign peers: silence until PING.
  Duration expired = std::chrono::milliseconds(30'000);     ///< Foreign peers: silence until lost.
  std::size_t indirect_probes = 3;                          ///< Agents asked about one silence.
  /// Otherwise a suspect behind a slow link gets the time that TCP needs to recover from losses.
  bool is_suspicion_configured = false;
};

struct PeerInfo {
  NodeId id;
  std::string name;
  std::string endpoint;
  std::map<std::string, std::string> headers;
  bool is_agent = false;  ///< A dockherd agent of this herd; else a foreign peer.
  RoundTrips round_trips;
  /// It does not answer this agent, and is still a peer only because it is known to be alive.
  bool is_unreachable = false;
};

}  // namespace dockherd::bus
