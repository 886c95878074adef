// Finds out which ports this machine reaches, and which beacons reach it.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/address.hpp"

namespace dockherd::cli {

/// The IPv4 addresses of this machine.
std::set<std::string> own_addresses();

/// Which of these TCP ports cannot be connected to, and why; all are tried at the same time.
std::map<std::string, std::string> unreachable_ports(const std::vector<HostPort>& addresses,
                                                     std::chrono::milliseconds limit);

/// Those of these TCP ports that small packets reach and large ones do not: there is a smaller MTU
/// on the way, and the sender is not told. The ports must be those of ZeroMQ sockets that accept
/// connections.
std::set<std::string> beyond_large_packets(const std::vector<HostPort>& addresses,
                                           std::chrono::milliseconds limit);

/// The beacons that arrive within `listening`, each with the address of its sender. Listens longer,
/// up to `limit`, while some of the senders `awaited` have not been heard. Nothing when this
/// machine does not let us listen.
std::optional<std::map<std::string, std::string>> heard_beacons(
    const std::set<std::string>& awaited, std::uint16_t port, std::chrono::milliseconds listening,
    std::chrono::milliseconds limit);

}  // namespace dockherd::cli
