// A herd-wide network: what it has to remember, and what each host's daemon is told of it.
// Its memory is a label of the network on every daemon. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "base/network_names.hpp"
#include "engine_api/networks/address_ranges.hpp"

namespace dockherd::engine_api {

/// A user's label: with the value "host" a network is host-local.
inline constexpr std::string_view scope_label = "dockherd.scope";

inline constexpr std::string_view mtu_option = "com.docker.network.driver.mtu";

struct NetworkSpan {
  std::uint32_t vni = 0;  ///< Tells the networks apart on the way between hosts.
  /// Docker's IPAM.Config as one daemon alone would have it. Clients are shown this.
  json pools = json::array();
  /// The host that has the gateway in `pools`; each of the others has one in its own range.
  std::string gateway_host;
  /// Each host's address range, as of when the label was written. A lost host keeps its range.
  std::map<std::string, Subnet> ranges;
  /// The MTU that the herd has chosen, which clients are not shown; 0: it has chosen none.
  std::int64_t mtu = 0;

  bool operator==(const NetworkSpan&) const = default;
};

std::string encode_span(const NetworkSpan& span);
/// Nothing when the text is not such a label's.
std::optional<NetworkSpan> decode_span(std::string_view text);
/// The span in the labels of a network; nothing when it has none.
std::optional<NetworkSpan> span_in(std::string_view labels);
/// The VNI in a network's inspection or create body; 0 when it is host-local.
std::uint32_t vni_in(std::string_view network);

/// Why a network of this body has to be host-local; empty: it need not. It is host-local when
/// its label asks for that, or when it cannot be connected: it is no bridge, a bridge with a name
/// of its own, or has only IPv6.
std::string why_no_span(const json& body);

/// Whether the body has an IPv4 subnet, so that none is chosen.
bool names_subnet(const json& body);

/// Gives the network a subnet, if the body has none, and each host a range. An error says why that
/// cannot be.
Result<NetworkSpan> plan_span(const json& body, const std::vector<std::string>& hosts,
                              const std::vector<Subnet>& taken);
/// The MTU for a network of this body on hosts that leave so much for containers; 0 when the body
/// has one, or no host says.
std::int64_t choose_mtu(const json& body, const std::vector<std::int64_t>& of_hosts);

/// Gives ranges to hosts that join it later. `hosts`: all that will have it.
Result<void> add_ranges(NetworkSpan& span, const std::vector<std::string>& joining,
                        std::size_t hosts);

/// Where containers may get addresses that nobody has named, and those there that are reserved.
struct AddressRoom {
  Subnet within;
  std::vector<Subnet> taken;
};
/// Nothing when the network's addresses are not understood.
std::optional<AddressRoom> address_room_of(const NetworkSpan& span);

/// The body of POST /networks/create for one host.
json body_on_host(json body, const NetworkSpan& span, const std::string& host);

/// Changes a network as its daemon describes it to what clients are shown: the addresses that were
/// asked for, without the label. Networks that are host-local stay as they are.
std::string as_asked(std::string_view network);

}  // namespace dockherd::engine_api
