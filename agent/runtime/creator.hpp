// Carries out the actions that create containers: renders the template, checks the caller's rights
// and quota, chooses hosts, and calls create_containers().
#pragma once

#include "agent/actions/herd_client.hpp"
#include "agent/actions/template_store.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/create.hpp"
#include "agent/runtime/create_preview.hpp"
#include "agent/runtime/host_chooser.hpp"

namespace dockherd::agent {

class Creator {
 public:
  Creator(Herd& herd, ActionExecutor& executor, NameClaims& claims, QuotaArbiter& quotas,
          CreateKeys& keys, HostChooser& hosts)
      : herd_(herd),
        executor_(executor),
        claims_(claims),
        quotas_(quotas),
        keys_(keys),
        hosts_(hosts),
        peers_(herd),
        preview_(herd, quotas),
        templates_(herd.settings.templates) {}

  /// `request` is the text by which a repeat under the same idempotency key is recognized.
  asio::awaitable<ActionReply> create(CreateAction action, trust::Principal caller,
                                      std::string request = {});

  const TemplateStore& templates() const { return templates_; }

 private:
  Result<BulkPlan> plan(CreateAction action, trust::Principal caller);
  Result<void> check_plan(const BulkPlan& plan, const json& body) const;
  asio::awaitable<Result<void>> choose_hosts(BulkPlan& plan, json body);
  asio::awaitable<void> name_hosts_with_image(std::vector<CreateReply>& replies);

  Herd& herd_;
  ActionExecutor& executor_;
  NameClaims& claims_;
  QuotaArbiter& quotas_;
  CreateKeys& keys_;
  HostChooser& hosts_;
  HerdClient peers_;
  CreatePreview preview_;
  TemplateStore templates_;
};

}  // namespace dockherd::agent
