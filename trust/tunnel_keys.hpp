// A host's keys for WireGuard follow from the herd's key and the host's name. So all hosts know
// each other's public keys before they have exchanged a packet.
#pragma once

#include <string>
#include <string_view>

#include "trust/herd_key.hpp"

namespace dockherd::trust {

/// Both in base64, as WireGuard's tools write them.
struct TunnelKeys {
  std::string private_key, public_key;
};

TunnelKeys tunnel_keys_of(const HerdKey& key, std::string_view hostname);

}  // namespace dockherd::trust
