// The hosts of a herd as rows of text, which docker info prints one below the other. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "engine_api/system/merge_info.hpp"

namespace dockherd::engine_api {

/// [["Nodes","2"],[" h1","10.0.0.11:8080"],["  └ ID","…"],…], as Classic Swarm's SystemStatus.
std::string node_rows(std::span<const NodeInfo> nodes);

}  // namespace dockherd::engine_api
