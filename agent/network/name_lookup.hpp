// Decides which containers a name means when the asker is in several networks, or shares one with
// other projects. Pure.
#pragma once

#include <map>
#include <set>

#include "agent/network/networks_notice.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

/// The names that services have, whether or not they run. Each is from declared_name().
using DeclaredNames = std::set<std::string>;

std::string declared_name(const std::string& project, const std::string& network,
                          std::string_view name);

/// The Compose project or stack in a container's labels; empty: none.
std::string project_in(const json& labels);

/// What one of the asker's networks has for the name.
struct NetworkMatch {
  std::string network;
  std::vector<Endpoint> endpoints;
  bool is_declared = false;  ///< A service of the asker's project has that name there.
};

/// Returns endpoints of one network only. Those of the asker's `project` come first, then the
/// networks that are named after it, then the others in their order. If the name is known to be the
/// project's, by `is_declared` or `is_dependency`, no other project stands in for it.
std::vector<Endpoint> choose_endpoints(std::vector<NetworkMatch> matches,
                                       const std::string& project, bool is_dependency);

}  // namespace dockherd::agent
