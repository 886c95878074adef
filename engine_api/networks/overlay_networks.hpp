// In a herd that answers as a swarm, an overlay network is a herd-wide one. Its daemons have a
// bridge with a label, and clients are shown what they asked for. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/json_reader.hpp"
#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::engine_api {

inline constexpr std::string_view overlay_label = "dockherd.overlay";

/// Whether the body of a create asks for a network of the swarm.
bool asks_for_overlay(const json& body);
/// Whether it asks for encryption between the hosts.
bool asks_for_encryption(const json& body);
/// The body for the daemons. One that asks for no overlay stays as it is.
json overlay_as_bridge(json body);

/// The network from which one takes its settings (`--config-from`); empty: none.
std::string config_network_of(const json& body);
/// The body for the daemons, for a network of the swarm with a driver such as macvlan. Each host
/// gets its own.
json swarm_scope_as_local(json body);
/// Replaces `ConfigFrom` with that network's settings, so that the hosts can share the subnet.
json with_settings_of(const json& config_network, json body);

/// A network as its daemon describes it, with the driver and scope that were asked for.
std::string shown_as_overlay(std::string_view network);

/// Takes the filters `scope` and `driver` out of the query of a list, because the daemons know
/// other values. with_kinds() applies them to the merged list.
json take_kind_filters(Query& query);
std::string with_kinds(const std::string& networks, const json& filters);

}  // namespace dockherd::engine_api
