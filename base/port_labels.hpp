// The labels that say how a container's ports are published. Pure.
#pragma once

#include <string_view>

namespace dockherd {

/// A container's label that holds what its user asked for, as JSON: `dns` and `ports` as
/// HostConfig has them, `all_ports`, `aliases` by network, `chosen` host ports, and in `served`
/// those that the herd publishes instead of the daemon: {"25/tcp": "2525"}. Clients are not shown
/// it.
inline constexpr std::string_view asked_label = "dockherd.asked";

/// A container's label: its clients' addresses come by the PROXY protocol of this version, "v1" or
/// "v2".
inline constexpr std::string_view proxy_label = "dockherd.proxy-protocol";

/// A container's label: "private" keeps its ports and names off the other hosts' public addresses.
inline constexpr std::string_view expose_label = "dockherd.expose";

/// "v1" or "v2"; empty when the container does not have that label.
inline std::string_view proxy_version(std::string_view label) {
  if (label.empty() || label == "false") return "";
  return label == "v1" || label == "1" ? "v1" : "v2";
}

}  // namespace dockherd
