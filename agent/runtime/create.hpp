// The one way to create containers in the herd: for the JSON actions, Docker's API, clusters, moves
// and rescheduling. Each container is then created by its host's ActionExecutor.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/create_reply.hpp"
#include "agent/actions/replies.hpp"
#include "agent/actions/template_render.hpp"
#include "agent/claims/create_keys.hpp"
#include "agent/claims/name_claims.hpp"
#include "agent/claims/quota_arbiter.hpp"
#include "agent/runtime/create_refusals.hpp"
#include "agent/state/herd.hpp"
#include "engine_api/containers/host_finder.hpp"

namespace dockherd::agent {

/// What is to be created, with the template already read.
struct BulkPlan {
  /// One container's create body.
  Result<json> render(const TemplateVariables& of_item) const;
  /// Those of the hosts in `loads` that may get containers now.
  Loads wanted(Loads loads) const;

  json body;
  /// The create body, sent as it is: neither template nor overrides are looked at.
  std::optional<json> exact_body;
  std::string exact_name;                      ///< Goes with exact_body; the caller has claimed it.
  std::string platform;                        ///< See CreateOneAction.
  std::string api_version;                     ///< See CreateOneAction.
  bool pull = true;                            ///< See CreateOneAction.
  std::optional<std::set<NodeId>> eligible;    ///< Only these hosts may get it.
  std::set<NodeId> preferred;                  ///< Other hosts only when none of these takes it.
  std::map<NodeId, std::string> not_eligible;  ///< Why the others may not, where known.
  std::shared_ptr<const engine_api::HostChoice> choice;  ///< What the hosts have said; may be null.
  std::string preference;            ///< Why `preferred` come first; may be empty.
  std::vector<std::string> reasons;  ///< Why not other hosts, as "h1: why", for the label.
  bool expand_body = false;          ///< It is a template: placeholders in it are replaced.
  TemplateOverrides overrides;
  TemplateVariables variables;  ///< template_name and bulk; n and hostname are set per item.
  std::uint32_t instances = 1;
  bool start = false;
  std::vector<std::pair<std::string, std::string>> headers;
  trust::Principal caller;  ///< The user, whose label new containers get.
  /// Null for a request without an idempotency key. With one, containers that exist are not
  /// recreated.
  std::shared_ptr<CreateKeys::Use> use;
  std::shared_ptr<QuotaArbiter::Grant> grant;  ///< Of the caller's quota; null when there is none.
  bool keep_marks = false;  ///< The body is that of an earlier container, and keeps its marks.
};

/// How one item ended.
struct BulkItem {
  enum class State { pending, created, failed, unknown };

  std::uint32_t number = 0;  ///< From 1; replaces {n}.
  State state = State::pending;
  CreateReply reply;                                  ///< The last answer.
  std::vector<std::pair<std::string, int>> refusals;  ///< "h1: why" and status of each refusal.

  std::set<NodeId> refused_by;          ///< Hosts that are not asked again.
  std::optional<std::size_t> max_load;  ///< The host declines if it has more containers.
  std::uint32_t declines = 0;           ///< How often a host declined for that reason.
  bool extra = false;                   ///< Counted in extras_ of its host.
  bool begun = false;                   ///< It was created by an earlier try.
  bool given_before = false;            ///< Its host was asked before; the outcome is unknown.

  std::string claimed;  ///< The name that the ticket is for.
  std::shared_ptr<NameClaims::Ticket> ticket;
};

/// Returns the items by number, when each has been answered or is past its deadline. The creates go
/// on when the caller is cancelled, because those that have started are not undone.
asio::awaitable<std::vector<BulkItem>> create_containers(Herd& herd, NameClaims& claims,
                                                         BulkPlan plan);

}  // namespace dockherd::agent
