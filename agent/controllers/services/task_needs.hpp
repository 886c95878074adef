// What a task takes of its host, and what ties it there. Pure.
#pragma once

#include <string>
#include <vector>

#include "agent/controllers/services/service.hpp"
#include "base/resources.hpp"

namespace dockherd::agent {

struct TaskNeeds {
  Resources reserved;
  std::vector<std::string> host_ports;  ///< "80/tcp".
  /// What ties it to one host: named volumes, and by their paths the host's folders that it writes
  /// to. They may have placeholders; see volumes_of().
  std::vector<std::string> volumes;
  std::vector<std::string>
      folders;  ///< Those that Docker would create empty where they are missing.
  /// It writes to a volume or a folder, or has its host's network, a device or a fixed address. So
  /// it does not run beside its predecessor, unless start-first is asked for.
  bool wants_to_be_alone = false;
};

TaskNeeds needs_of(const TaskRevision& revision);

/// The names of a task's volumes.
std::vector<std::string> volumes_of(const Service& service, const ServiceTask& task,
                                    const TaskNeeds& needs);

}  // namespace dockherd::agent
