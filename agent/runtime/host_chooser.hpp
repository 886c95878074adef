// Chooses the hosts on which a new container may run: for creates of users, and for containers
// whose host is lost.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "agent/runtime/create.hpp"
#include "agent/state/herd.hpp"
#include "engine_api/containers/host_finder.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::agent {

/// Applies the placement rules of a create body. Owned by Node.
class HostChooser {
 public:
  HostChooser(Herd& herd, engine_api::HostFinder& finder) : herd_(herd), finder_(finder) {}

  /// Sets the plan's `eligible`, `preferred` and `not_eligible`, by the rules that were read from
  /// the create body. Fails when no host may have it, with the reason of each. `plan` outlives the
  /// call.
  asio::awaitable<Result<void>> choose(BulkPlan& plan, placement::CreateRules rules, json body,
                                       std::string only_of, engine_api::Ties ties);

  /// To be called with the reply to a create of that choice: see HostFinder::settle(). The warnings
  /// go into the reply.
  asio::awaitable<void> settle(std::shared_ptr<const engine_api::HostChoice> choice,
                               CreateReply& reply);

 private:
  Herd& herd_;
  engine_api::HostFinder& finder_;
};

}  // namespace dockherd::agent
