// A host, as far as it matters for services. Pure.
#pragma once

#include <map>
#include <string>

#include "base/resources.hpp"

namespace dockherd::agent {

enum class Presence {
  up,
  away,       ///< Its agent or its daemon does not answer. Its tasks may run, and are waited for.
  lost,       ///< It has been away for so long that its tasks are replaced.
  forgotten,  ///< A user has said that it will not return.
};

struct ServiceHost {
  std::string name, id, address;
  Presence presence = Presence::up;
  bool is_schedulable = true;
  bool is_drained =
      false;  ///< By `docker node update`, which also ends the tasks of global services.
  std::map<std::string, std::string> labels = {};  ///< The node's.
  std::map<std::string, std::string> engine_labels = {};
  std::string system = {}, architecture = {};  ///< "linux", "x86_64".
  Resources capacity = {};
  bool is_disk_full = false;
  bool was_just_lost = false;  ///< For a service with one replica it still counts as away.

  bool operator==(const ServiceHost&) const = default;
};

using ServiceHosts = std::map<std::string, ServiceHost>;  ///< By name.

}  // namespace dockherd::agent
