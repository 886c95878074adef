// What the records of jobs and of clusters have in common. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "base/json_structs.hpp"

namespace dockherd::agent {

inline const std::string jobs_prefix = "job/", clusters_prefix = "cluster/";

struct Workload {
  std::string id;    ///< 12 hexadecimal digits, used in the names of its containers and volumes.
  std::string name;  ///< "sim.ann"; without an owner "sim".
  std::string owner;
  std::int64_t created = 0;    ///< Seconds since 1970, like all times in records.
  std::int64_t deleted = 0;    ///< When its deletion was requested; 0: not deleted.
  std::set<std::string> used;  ///< Hosts that may have something of it.

  std::string short_name() const { return name.substr(0, name.find('.')); }
};
DOCKHERD_JSON_STRUCT(Workload, id, name, owner, created, deleted, used)

inline std::string full_name(const std::string& name, const std::string& owner) {
  return owner.empty() ? name : name + "." + owner;
}

}  // namespace dockherd::agent
