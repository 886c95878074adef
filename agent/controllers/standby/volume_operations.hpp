// Backups, restores and handovers take long. They run here, and callers ask how far they are.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include "agent/runtime/replace/move_status.hpp"
#include "agent/state/herd.hpp"
#include "base/shared_end.hpp"

namespace dockherd::agent {

class VolumeOperations {
 public:
  using Work = std::function<asio::awaitable<Result<json>>(MoveProgress& progress)>;

  explicit VolumeOperations(Herd& herd) : herd_(herd) {}

  /// Returns {"host", "operation"}.
  json begin(Work work);
  /// Waits for a second at most. Returns {"done", "step", "bytes", "result"}, or its error.
  asio::awaitable<Result<json>> look_at(std::string id);

 private:
  struct Operation {
    Work work;
    MoveProgress progress;
    std::shared_ptr<SharedEnd> end;
    std::optional<Result<json>> outcome = {};
  };

  asio::awaitable<void> run(std::string id, std::shared_ptr<Operation> operation);

  Herd& herd_;
  std::map<std::string, std::shared_ptr<Operation>> operations_;
};

/// look_at() on any host. The operation goes on while that host is lost for a moment, so this does.
asio::awaitable<Result<json>> look_at_operation(Herd& herd, std::string host, std::string id);
/// Waits for the result of an operation of any host. `begun`: what begin() has returned.
asio::awaitable<Result<json>> result_of_operation(Herd& herd, Result<json> begun);

}  // namespace dockherd::agent
