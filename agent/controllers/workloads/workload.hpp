// What the records of jobs and of clusters have in common. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "agent/state/json_structs.hpp"

namespace dockherd::agent {

inline const std::string jobs_prefix = "job/", clusters_prefix = "cluster/";

struct Workload {
  std::string id;    ///< 12 hexadecimal digits. They are in the names of what hosts make for it.
  std::string name;  ///< "sim.ann"; without an owner "sim".
  std::string owner;
  std::int64_t created = 0;    ///< Seconds since 1970, as all moments of records.
  std::int64_t deleted = 0;    ///< Since then the hosts are being cleared.
  std::set<std::string> used;  ///< Hosts that may have something of it.

  std::string short_name() const { return name.substr(0, name.find('.')); }
};
DOCKHERD_JSON_STRUCT(Workload, id, name, owner, created, deleted, used)

inline std::string full_name(const std::string& name, const std::string& owner) {
  return owner.empty() ? name : name + "." + owner;
}

}  // namespace dockherd::agent
