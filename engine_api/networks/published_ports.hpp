// The host ports of containers. Every host answers on them, so a port that a daemon would choose by
// itself has to be one that no other host's daemon has chosen, too. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd::engine_api {

/// A container's label: its clients' addresses come by the PROXY protocol of this version, "v1" or
/// "v2".
inline constexpr std::string_view proxy_label = "dockherd.proxy-protocol";

/// A container's label: "private" keeps its ports and names off the other hosts' public addresses.
inline constexpr std::string_view expose_label = "dockherd.expose";

/// "v1" or "v2"; empty when the container does not have that label.
std::string_view proxy_version(std::string_view label);

/// Whether a create's body leaves any host port to the daemon.
bool leaves_ports_open(const json& body);

/// Gives the next free port.
using ChoosePort = std::function<std::optional<std::uint16_t>(bool is_udp)>;

/// Chooses the ports that the body leaves open. `exposed`: those of the image, {"80/tcp":{}}.
void choose_ports(json& body, const json& exposed, const ChoosePort& choose);

/// The ports that were chosen for a container, from the text of its label asked_label.
std::vector<std::uint16_t> chosen_ports(const std::string& label);

/// Takes the TCP ports out of the body: the herd publishes them, on this host as well.
void serve_ports(json& body);

}  // namespace dockherd::engine_api
