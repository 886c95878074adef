// Chooses the hosts on which a new container may run: for creates of users, and for containers
// whose host is lost.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "agent/runtime/bulk_create.hpp"
#include "agent/state/herd.hpp"
#include "engine_api/containers/host_finder.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::agent {

/// Purpose: applies the placement rules of a create body. Owned by Node. One thread only.
class HostChooser {
 public:
  HostChooser(Herd& herd, const engine_api::HerdPort& port) : herd_(herd), port_(port) {}

  /// After this call hosts are asked for what other agents do not know of them: images, labels of
  /// containers, and networks, which are also created where they are missing. Before it, rules
  /// about these find no host.
  void ask_hosts_with(engine_api::HostFinder& finder) { finder_ = &finder; }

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
  Result<engine_api::HostChoice> choose_by_directory(const placement::CreateRules& rules) const;
  void add_containers(std::vector<placement::HostFacts>& hosts) const;

  Herd& herd_;
  const engine_api::HerdPort& port_;
  engine_api::HostFinder* finder_ = nullptr;
};

}  // namespace dockherd::agent
