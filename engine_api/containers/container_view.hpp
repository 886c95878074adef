// Containers as the herd shows them: a daemon's own JSON with a few members reworded. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_path.hpp"
#include "engine_api/herd/node_view.hpp"

namespace dockherd::engine_api {

/// One element of GET /containers/json as the herd shows it: with names by `style`, the label
/// dockherd.node, and the host's own address for ports that are published on all addresses. Works
/// on slices: about 1 us per kilobyte. Text that is no object passes unchanged.
std::string herd_list_entry(std::string_view entry, const NodeView& node, NameStyle style);

/// Which hosts answer on a published port.
enum class PortsAnswer { at_own_host, at_all_hosts };

/// The body of GET /containers/{id}/json as the herd shows it: with Classic Swarm's "Node" before
/// "Name", and the host's own address for ports that are published on all its addresses, if other
/// hosts do not answer there. "Name" stays as the daemon gives it, as in Classic Swarm. Text that
/// is no inspection passes unchanged.
std::string herd_inspection(std::string_view body, const NodeView& node,
                            PortsAnswer ports = PortsAnswer::at_own_host);

/// Adds "CreatedNano" to the element as its first member: dockerd lists only seconds, too coarse to
/// order what several hosts created at once. `nano` is the time of creation, or that of the event.
/// The event may fall into a later second: then the end of the element's own second is used. The
/// element stays unchanged when `nano` is earlier than that second.
std::string with_created_nano(std::string entry, std::int64_t nano);

/// When the element was created, in nanoseconds since 1970: by "CreatedNano" when that is the first
/// member, otherwise by "Created".
std::int64_t created_nano_of(std::string_view entry);

/// The element of a container whose host is lost, as Classic Swarm showed it: not running, with the
/// status "Host Down". `known` is the element as it was last listed; empty: only the container's
/// names are known.
std::string lost_list_entry(std::string_view known, const std::string& id,
                            const std::vector<std::string>& names, const std::string& hostname,
                            NameStyle style);

/// When one element of the list was created, in seconds since 1970; 0 when it does not say so.
std::int64_t created_of(std::string_view entry);

/// Whether a container stands for itself, or another one has or gets its place.
enum class Standing { own, in_a_move, superseded };

/// Of an entry of a list.
Standing standing_of(const json& entry);

}  // namespace dockherd::engine_api
