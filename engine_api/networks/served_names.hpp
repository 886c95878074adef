// Containers in a herd-wide network ask their host's agent for names, as it knows those of
// all hosts. So a daemon is told other name servers, and other aliases, than the user asked for: an
// alias that the daemon knows it answers by itself, with its own host's containers only. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd::engine_api {

/// When the option ndots is set, a daemon passes no name without a dot on to the next server. Such
/// containers get this search domain, and the agent takes it off again.
inline constexpr std::string_view herd_search_domain = "dockherd.internal";

/// What a daemon puts into the resolv.conf of containers that ask for nothing else.
struct ResolverDefaults {
  std::vector<std::string> options, search;
};

struct NameServers {
  std::string own;                   ///< The agent's, for this container.
  std::vector<std::string> outside;  ///< The host's, for all other names.
  std::set<std::string> networks;    ///< The networks whose names the agent serves.
  ResolverDefaults defaults = {};
};

/// Changes a create's body for its daemon, and remembers what was asked for.
void use_name_servers(json& body, const NameServers& servers);

/// Whether the daemon keeps names without a dot from the agent. `host_config` is the daemon's.
bool hides_short_names(const json& host_config, const ResolverDefaults& defaults);

/// The names by which a container is found in a network, from its inspection.
std::vector<std::string> names_in_network(const json& inspection, const std::string& network);

}  // namespace dockherd::engine_api
