// The id of a network of the herd. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace dockherd::engine_api {

/// 64 hexadecimal digits made of the network's name, the same on every agent. Each host's daemon
/// gives its own network of that name another id. But clients compare the id in a container with
/// that of the network, so the herd must show the same one everywhere.
std::string herd_network_id(std::string_view name);

/// A network as its daemon describes it, with the herd's id in the member "Id".
std::string with_herd_network_id(std::string_view network);

/// Docker shows this many digits of an id. Shorter text is taken for a name.
inline constexpr std::size_t shortest_network_id = 12;

/// Whether it may be an id, or the beginning of one.
bool looks_like_network_id(std::string_view reference);

}  // namespace dockherd::engine_api
