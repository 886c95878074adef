// Port: writes the services and files of a release, with the checks of Swarm mode's API.
#pragma once

#include "agent/controllers/projects/project.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

/// Each call is about the project's release in progress, and may be repeated. The arguments outlive
/// it.
class ReleasePort {
 public:
  virtual ~ReleasePort() = default;

  /// Returns false if it must be called again, because a migration has to finish first.
  virtual asio::awaitable<Result<bool>> write_services(const Project& project,
                                                       ReleaseContents contents) = 0;
  /// Makes the release's versions of secrets and configs the ones that everybody else gets,
  /// and removes the services that could stay until now.
  virtual asio::awaitable<Result<void>> complete(const Project& project,
                                                 const ReleaseContents& contents) = 0;
};

}  // namespace dockherd::agent
