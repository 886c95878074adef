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
#include "agent/actions/template_store.hpp"
#include "agent/api/move_service.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/bulk_create.hpp"
#include "agent/runtime/container_service.hpp"
#include "agent/runtime/create_preview.hpp"
#include "agent/runtime/host_chooser.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

class ClusterService {
 public:
  ClusterService(Herd& herd, VerbExecutor& executor, NameClaims& claims, QuotaJudge& quotas,
                 CreateKeys& keys, HostChooser& hosts)
      : herd_(herd),
        executor_(executor),
        claims_(claims),
        quotas_(quotas),
        keys_(keys),
        hosts_(hosts),
        peers_(herd),
        containers_(herd, executor),
        moves_(herd),
        preview_(herd, quotas),
        templates_(herd.settings.templates) {}

  /// `request` is a verb as a client sent it. `key` comes from the header Idempotency-Key, and is
  /// used when the verb has none. Always answers.
  asio::awaitable<VerbReply> execute(std::string request, trust::Principal caller,
                                     std::string key = {});

  /// Acts on one container of this node's own daemon, named by its id, with the action's own
  /// timeout.
  asio::awaitable<VerbReply> act_here(ContainerVerb verb) {
    return containers_.act_at(herd_.self(), herd_.settings.hostname, std::move(verb));
  }

  /// See Node::inspect_with().
  void inspect_with(engine_api::OwnerInspection& inspection) {
    containers_.inspect_with(inspection);
  }

  MoveService& moves() { return moves_; }

  /// The verbs of jobs and clusters are refused until somebody serves them.
  using WorkServer = std::function<asio::awaitable<Result<json>>(WorkVerb, trust::Principal)>;
  void serve_work_by(WorkServer server) { work_ = std::move(server); }
  asio::awaitable<VerbReply> serve_work(WorkVerb verb, trust::Principal caller);

  /// Answers that this node gives without asking others.
  VerbReply whoami(const trust::Principal& caller) const;
  VerbReply list_templates() const;

  /// This node enters or leaves the pool. Returns once all peers have confirmed, or at `deadline`.
  asio::awaitable<VerbReply> set_own_pool(bool in_pool, TimePoint deadline);

 private:
  asio::awaitable<VerbReply> carry_out(Verb verb, std::string request, trust::Principal caller,
                                       std::string key);
  asio::awaitable<VerbReply> create(CreateVerb verb, trust::Principal caller, std::string request);
  asio::awaitable<VerbReply> list(ListVerb verb);
  asio::awaitable<std::vector<NodeAnswer>> whole_lists(TimePoint deadline);
  asio::awaitable<VerbReply> list_nodes(trust::Principal caller);
  asio::awaitable<VerbReply> set_pool(PoolVerb verb);
  VerbReply forget(const ForgetVerb& verb);

  Result<BulkPlan> plan(CreateVerb verb, trust::Principal caller);
  Result<void> judge_plan(const BulkPlan& plan, const json& body) const;
  asio::awaitable<Result<void>> choose_hosts(BulkPlan& plan, json body);
  asio::awaitable<void> name_hosts_with_image(std::vector<CreateReply>& replies);
  SharedNames shared_names(const trust::Principal& caller) const;

  Herd& herd_;
  VerbExecutor& executor_;
  NameClaims& claims_;
  QuotaJudge& quotas_;
  CreateKeys& keys_;
  HostChooser& hosts_;
  HerdClient peers_;
  ContainerService containers_;
  MoveService moves_;
  CreatePreview preview_;
  TemplateStore templates_;
  ListMemory lists_;
  WorkServer work_;
};

}  // namespace dockherd::agent
