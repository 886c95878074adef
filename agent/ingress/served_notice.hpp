// What agents tell each other about containers that offer something to clients. Values to text and
// back. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/error.hpp"
#include "model/served_container.hpp"

namespace dockherd::agent {

/// Notice to all agents; see bus/PROTOCOL.md.
inline constexpr std::string_view topic_served = "served";

/// All of a host, or what has changed there: {"all", "containers": [{"id", "owner", "created",
/// "ports": [[host, container, "udp"]], "web", "web_port", "addresses": [[network, address]],
/// "ready", "proxy"}], "gone": [id]}. Containers that are not for everybody are in "private"
/// instead, which agents that would expose them do not read.
struct ServedNotice {
  bool all = false;
  std::vector<model::ServedContainer> containers;
  std::vector<std::string> gone;

  bool operator==(const ServedNotice&) const = default;
};

std::string encode_served(const ServedNotice& notice);
/// Unknown members come from newer versions and are ignored; any other fault makes the whole notice
/// invalid.
Result<ServedNotice> decode_served(const std::string& text);

}  // namespace dockherd::agent
