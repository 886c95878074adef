// The verbs over the whole herd: finds the nodes concerned, asks them, merges their answers.
// VerbExecutor does what one node can do alone.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/herd_client.hpp"
#include "agent/actions/herd_lists.hpp"
#include "agent/actions/list_memory.hpp"
#include "agent/actions/replies.hpp"
#include "agent/api/move_service.hpp"
#include "agent/api/workload_service.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/container_service.hpp"
#include "agent/runtime/creator.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/settings_exchange.hpp"

namespace dockherd::agent {

class ClusterService {
 public:
  ClusterService(Herd& herd, VerbExecutor& executor, Creator& creator, ContainerService& containers,
                 MoveService& moves, WorkService& workloads, SettingsExchange& settings)
      : herd_(herd),
        executor_(executor),
        creator_(creator),
        containers_(containers),
        moves_(moves),
        workloads_(workloads),
        settings_(settings),
        peers_(herd) {}

  /// `request` is a verb as a client sent it. `key` comes from the header Idempotency-Key, and is
  /// used when the verb has none. Always answers.
  asio::awaitable<VerbReply> execute(std::string request, trust::Principal caller,
                                     std::string key = {});

  /// Acts on one container of this node's own daemon, named by its id, with the action's own
  /// timeout.
  asio::awaitable<VerbReply> act_here(ContainerVerb verb) {
    return containers_.act_at(herd_.self(), herd_.settings.hostname, std::move(verb));
  }

  MoveService& moves() { return moves_; }

  /// Jobs, clusters, and the herd-wide settings.
  asio::awaitable<VerbReply> serve_work(WorkVerb verb, trust::Principal caller);

  /// Answers that this node gives without asking others.
  VerbReply whoami(const trust::Principal& caller) const;
  VerbReply list_templates() const;

  /// This node enters or leaves the pool. Returns once all peers have confirmed, or at `deadline`.
  asio::awaitable<VerbReply> set_own_pool(bool in_pool, TimePoint deadline);

 private:
  asio::awaitable<VerbReply> carry_out(Verb verb, std::string request, trust::Principal caller,
                                       std::string key);
  asio::awaitable<VerbReply> list(ListVerb verb);
  asio::awaitable<std::vector<NodeAnswer>> whole_lists(TimePoint deadline);
  asio::awaitable<VerbReply> list_nodes(trust::Principal caller);
  asio::awaitable<VerbReply> set_pool(PoolVerb verb);
  VerbReply forget(const ForgetVerb& verb);

  SharedNames shared_names(const trust::Principal& caller) const;

  Herd& herd_;
  VerbExecutor& executor_;
  Creator& creator_;
  ContainerService& containers_;
  MoveService& moves_;
  WorkService& workloads_;
  SettingsExchange& settings_;
  HerdClient peers_;
  ListMemory lists_;
};

}  // namespace dockherd::agent
