#include "cli/local/strangers.hpp"

#include <arpa/inet.h>

#include "base/address.hpp"
#include "base/text.hpp"
#include "bus/beacon_codec.hpp"
#include "bus/bus_keys.hpp"

namespace dockherd::cli {

namespace {

std::string mailbox_of(const bus::Beacon& beacon) {
  const in_addr address{htonl(beacon.address)};
  char text[INET_ADDRSTRLEN] = "";
  ::inet_ntop(AF_INET, &address, text, sizeof text);
  return HostPort{text, beacon.port}.text();
}

std::string address_list(const std::set<std::string>& addresses) {
  return join(std::vector<std::string>(addresses.begin(), addresses.end()));
}

}  // namespace

Strangers find_strangers(const Beacons& heard, const std::set<std::string>& known,
                         const OwnKeys& keys) {
  std::optional<bus::BusKeys> own;
  if (keys && !keys->empty()) own.emplace(*keys);
  Strangers strangers;
  for (const auto& [datagram, sender] : heard) {
    const auto decoded = bus::decode_beacon(datagram);
    const bool stays = decoded.beacon.port != 0;
    if (decoded.kind != bus::BeaconKind::tagged || !stays) continue;
    if (known.contains(mailbox_of(decoded.beacon))) continue;
    const bool has_our_key = own && own->is_beacon_tag(decoded.signed_part, decoded.tag);
    (has_our_key ? strangers.with_our_key : strangers.with_another).insert(sender);
  }
  return strangers;
}

Findings check_strangers(const Strangers& strangers, const OwnKeys& keys, const json& nodes) {
  // Two herds in one network may be intended. A single host beside a herd hardly is.
  const Verdict verdict = nodes.size() == 1 ? Verdict::problem : Verdict::warning;
  const std::string others = address_list(strangers.with_another);
  Findings found;
  if (!others.empty() && !keys) {
    found.push_back({"other agents",
                     verdict,
                     "not in this herd: " + others,
                     "To compare their key with this host's, run as root:",
                     {"dockherd doctor"}});
  } else if (!others.empty() && keys->empty()) {
    found.push_back(
        {"other agents", verdict, "this host has no herd.key; there is one at " + others,
         "To form one herd, copy the key from there, and run here:", put_key_in_place()});
  } else if (!others.empty()) {
    found.push_back({"other agents", verdict, "a different herd.key is used at " + others,
                     "To form one herd, copy one side's key to the other side, and run there:",
                     put_key_in_place()});
  }
  if (!strangers.with_our_key.empty()) {
    found.push_back({"other agents", verdict,
                     "this herd's key is also at " + address_list(strangers.with_our_key) +
                         ", which is not in the herd",
                     "Open bus.ports (7401-7409 with the package) between the hosts, in both "
                     "directions, and use the same \"herd\" in all cluster files."});
  }
  return found;
}

}  // namespace dockherd::cli
