// The verbs move-container, drain and list-moves: the agent beside the container carries them out.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include "agent/state/herd.hpp"
#include "agent/verbs/herd_client.hpp"
#include "agent/verbs/verbs.hpp"
#include "engine_api/containers/host_finder.hpp"

namespace dockherd::agent {

class Mover;

/// Owned by ClusterService. One thread only.
class MoveService {
 public:
  explicit MoveService(Herd& herd);
  ~MoveService();

  /// See Node::move_by().
  void move_by(engine_api::ApiContext& context, engine_api::HostFinder& hosts);

  /// For a client: asks the hosts concerned.
  asio::awaitable<VerbReply> pass_on(MoveVerb verb);
  /// For another agent, or this one: about this host's containers.
  asio::awaitable<VerbReply> serve_here(MoveVerb verb);
  /// This host takes containers again, so a drain ends.
  void entered_pool();

 private:
  asio::awaitable<VerbReply> list_all();
  asio::awaitable<Result<NodeId>> host_concerned(MoveVerb& verb);

  Herd& herd_;
  HerdClient peers_;
  engine_api::HerdPort* port_ = nullptr;
  std::unique_ptr<Mover> mover_;
};

}  // namespace dockherd::agent
