// Asks this host's daemon for the facts of a move, and plans it.
#pragma once

#include "agent/runtime/image_check.hpp"
#include "agent/runtime/replace/image_memory.hpp"
#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/move_status.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

asio::awaitable<Result<FileChanges>> changes_of(const HostDaemon& from, const json& inspection);

class PlanReader {
 public:
  /// Writes a service's current placement rules into the labels of the container with that name.
  using RuleRefresher = std::function<void(const std::string& name, json& labels)>;

  PlanReader(Herd& herd, const Daemons& daemons, ImageCheck& images, const ImageMemory& memory,
             RuleRefresher refresh_rules)
      : herd_(herd),
        daemons_(daemons),
        images_(images),
        memory_(memory),
        refresh_rules_(std::move(refresh_rules)) {}

  /// The plan for the container, and after it those for all that share volumes with it or with
  /// these, if the move's options let them go together. The first plan has the volumes of all.
  /// Fails, too, when the move's user could not create such containers. `containers`: the host's
  /// list of all.
  asio::awaitable<Result<std::vector<MovePlan>>> read_group(const MoveStatus& move,
                                                            std::string_view containers) const;

 private:
  asio::awaitable<Result<MovePlan>> read_plan(const MoveStatus& move,
                                              std::string_view containers) const;
  asio::awaitable<json> lost_image(std::string id) const;

  Herd& herd_;
  const Daemons& daemons_;
  ImageCheck& images_;
  const ImageMemory& memory_;
  RuleRefresher refresh_rules_;
};

void note_plan(MoveStatus& move, const MovePlan& plan);

/// "together with web, worker", for the group's member of that id.
std::string together_with(const std::vector<MovePlan>& group, const std::string& id);

}  // namespace dockherd::agent
