// Runs this host's restic on the repository that a secret names.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include "agent/controllers/standby/backup_plan.hpp"
#include "agent/controllers/standby/volume_tools.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

/// Nothing: there is no repository yet.
using Snapshots = std::optional<std::vector<Snapshot>>;

/// Lifecycle: open() once.
class Restic {
 public:
  using Precondition = std::function<Result<void>()>;

  Restic(Herd& herd, const Store& store, VolumeTools& tools, const trust::HerdKeys& keys)
      : herd_(herd), store_(store), tools_(tools), keys_(keys) {}

  /// restic runs as root with the host's programs, so the secret must be an admin's.
  Result<Repository> repository_of(const std::string& secret) const;

  /// `volume` is at copy_mount, unless it is empty.
  asio::awaitable<Result<void>> open(std::string secret, std::string volume);
  VolumeTool& tool() { return *tool_; }
  /// Returns its output. Waits for a while when another restic has locked the repository.
  /// `precondition` is checked before each attempt.
  asio::awaitable<Result<std::string>> run(std::string command,
                                           Precondition precondition = Precondition());
  /// The option after a space, or nothing if this host's restic is too old for it.
  asio::awaitable<std::string> option_if_known(std::string command, std::string option);
  asio::awaitable<Result<Snapshots>> snapshots();

 private:
  asio::awaitable<Result<ToolAnswer>> run_once(std::string command);

  Herd& herd_;
  const Store& store_;
  VolumeTools& tools_;
  const trust::HerdKeys& keys_;
  Repository repository_;
  Tool tool_;
};

}  // namespace dockherd::agent
