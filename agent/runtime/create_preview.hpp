// Where a bulk of creates would go, and why not elsewhere. Creates nothing, and reserves neither
// names nor quota.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>
#include <vector>

#include "agent/actions/replies.hpp"
#include "agent/claims/quota_arbiter.hpp"
#include "agent/runtime/create.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/placement.hpp"

namespace dockherd::agent {

class CreatePreview {
 public:
  CreatePreview(Herd& herd, QuotaArbiter& quotas) : herd_(herd), quotas_(quotas) {}

  /// {"plan": [{"dockerInstance", "count", "containers_now"}], "refused": [{"dockerInstance",
  /// "reason"}], "summary": {"asked", "placed"}}, and "names_taken" where some are. `body`: that of
  /// one container. A bulk that would be refused as a whole is refused here, too.
  asio::awaitable<ActionReply> show(BulkPlan plan, json body);

 private:
  using Reasons = std::map<NodeId, std::string>;

  std::vector<std::string> taken_names(const BulkPlan& plan) const;
  /// How many of the containers each host of `loads` would take, and why not more.
  asio::awaitable<Loads> ask_for_room(const Loads& loads, const json& host_config,
                                      std::uint32_t instances, Reasons& reasons);
  std::vector<std::string> refusals(const Placed& placed, const Reasons& reasons) const;

  Herd& herd_;
  QuotaArbiter& quotas_;
};

}  // namespace dockherd::agent
