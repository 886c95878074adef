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
#include "base/port_labels.hpp"

namespace dockherd::engine_api {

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
