// Puts the secrets and configs of tasks into this host's memory, from where they are mounted into
// the containers. The agent has no rights there, so a helper container writes them.
#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/controllers/services/task_body.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "model/file_bundle.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::agent {

/// Whether the record is the one that the revision means, and one that its owner may have.
bool may_mount(const Herd& herd, const TaskRevision& revision, const TaskFile& file,
               const StoredFile& stored);

class TaskSecrets {
 public:
  TaskSecrets(Herd& herd, Store& store, ControlLoop& loop, ServiceBook& book,
              const HelperContainers& helpers, const trust::HerdKeys& keys)
      : herd_(herd), store_(store), loop_(loop), book_(book), helpers_(helpers), keys_(keys) {}

  /// Fails when the task could not get its files.
  asio::awaitable<Result<void>> check(std::shared_ptr<const Service> service, ServiceTask task);
  /// To be called before each start of a task's container, as a boot empties the memory.
  asio::awaitable<Result<void>> provide(std::shared_ptr<const Service> service, ServiceTask task);
  /// The same by a create's body, which a move may have sent. Does nothing for other containers.
  asio::awaitable<Result<void>> provide_for(json body);
  /// The mounts that the container needs.
  static std::vector<json> mounts_of(const std::vector<TaskFile>& files);

  /// Removes the files of all other tasks. `with_files`: those of `tasks` that have some. Returns
  /// whether it is to be called again.
  bool keep_only(const std::set<std::string>& tasks, const std::set<std::string>& with_files);

 private:
  Result<ArchivedFile> read(const TaskRevision& revision, const TaskFile& file) const;
  Result<std::string> archive_for(const TaskRevision& revision, const ServiceTask& task) const;
  asio::awaitable<Result<void>> run_helper(std::string mode, std::string folder,
                                           std::string archive);
  asio::awaitable<Result<void>> remove(std::string task);

  Herd& herd_;
  Store& store_;
  ControlLoop& loop_;
  ServiceBook& book_;
  const HelperContainers& helpers_;
  const trust::HerdKeys& keys_;
  std::map<std::string, TimePoint> kept_until_;  // By task: its container may be about to exist.
};

}  // namespace dockherd::agent
