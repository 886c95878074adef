// Containers that must be gone before a task may start on their volume. Pure.
#pragma once

#include <string>
#include <vector>

#include "agent/controllers/services/service.hpp"

namespace dockherd::agent {

/// Those of one host. A renamed database must not start while its former self is shutting down, and
/// a stopped one not while `dockherd run` has started it by hand. Borrows the services.
class VolumeRivals {
 public:
  static bool may_be_one(const Service& service) {
    return service.is_removed || service.spec.settings.is_one_off;
  }
  /// `task` has a running container on this host, and its service may_be_one().
  void add(const Service& service, const ServiceTask& task);

  /// The service whose container is in the way; null if there is none.
  const Service* rival_of(const Service& service, const ServiceTask& task) const;

 private:
  struct Rival {
    const Service* service = nullptr;
    std::vector<std::string> volumes;
  };
  std::vector<Rival> rivals_;
};

}  // namespace dockherd::agent
