// Jobs and clusters, as the node sees them: owns their parts, and passes verbs and events to them.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/runtime/replace/move_parts.hpp"

namespace dockherd::agent {

class CardWriter;
class WorkPort;

/// Its loops are among the herd's tasks. One thread only.
class WorkService {
 public:
  using Execute =
      std::function<asio::awaitable<VerbReply>(std::string verb, trust::Principal caller)>;

  WorkService(const MoveParts& node, Reservations& reservations, NetworkService& networks,
              WorkPort& port, Execute execute);
  ~WorkService();

  asio::awaitable<Result<json>> serve(WorkVerb verb, trust::Principal caller);
  CardWriter& card_writer();

  // What this host's daemon tells.
  void listed(const docker_client::ContainerSummary& container);
  void removed(const std::string& id);
  void note(const docker_client::DockerEvent& event);

 private:
  struct Parts;
  std::unique_ptr<Parts> own_;
};

}  // namespace dockherd::agent
