// The record that `docker swarm init` creates. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/json_structs.hpp"

namespace dockherd::agent {

inline const std::string swarm_key = "swarm/cluster";

struct SwarmNode {
  std::int64_t index = 1;    ///< Swarm's Version.Index.
  std::int64_t updated = 0;  ///< Milliseconds since 1970.
  std::map<std::string, std::string> labels;
  bool is_drained = false;  ///< It counts while the host is cordoned.
};
DOCKHERD_JSON_STRUCT(SwarmNode, index, updated, labels, is_drained)

struct SwarmRecord {
  std::string id;
  std::int64_t created = 0;
  std::map<std::string, SwarmNode> nodes;  ///< By hostname; only those that were changed.
};
DOCKHERD_JSON_STRUCT(SwarmRecord, id, created, nodes)

}  // namespace dockherd::agent
