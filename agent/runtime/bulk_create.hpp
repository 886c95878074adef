// Carries out one bulk of creates, from the hosts' shares to the result of every item. Runs on the
// agent that was asked; each container is one request to the agent that is to create it, a few in
// flight to each agent, so that when an agent dies only those in flight are in doubt and the rest
// go elsewhere.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/experimental/channel.hpp>
#include <deque>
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

/// Purpose: carries out one bulk. Lifecycle: construct, run() once. It continues in the herd's
/// tasks when the caller of run() is cancelled, because creates that have started are not undone.
class BulkCreate : public std::enable_shared_from_this<BulkCreate> {
 public:
  /// `grant`: of the caller's quota; null when there is none.
  BulkCreate(Herd& herd, NameClaims& claims, BulkPlan plan,
             std::shared_ptr<QuotaArbiter::Grant> grant = nullptr);

  /// Returns when every item has been answered or is past its deadline. While a host pulls the
  /// image, the deadline is put off, for at most the time that a pull may take.
  asio::awaitable<void> run();

  /// All items, by number. Complete after run().
  const std::vector<BulkItem>& items() const { return items_; }
  Summary summary() const;
  /// HTTP status of the first item that was not created; 200 when there is none.
  int first_failure() const;

 private:
  void take_made();
  asio::awaitable<void> start_made(std::shared_ptr<BulkCreate> keep_alive, BulkItem& item,
                                   KeyedContainer container);
  CreateReply made_before(const KeyedContainer& container) const;
  std::vector<BulkItem*> give_again();
  void assign_shares(const std::vector<BulkItem*>& waiting, const Loads& before);
  void assign(BulkItem& item, const NodeId& node);
  void assign_extra(BulkItem& item, const NodeId& node, std::optional<std::size_t> max_load);
  void reassign(BulkItem& item, const NodeId& not_taken_by);
  asio::awaitable<void> work(std::shared_ptr<BulkCreate> keep_alive, NodeId node);
  asio::awaitable<void> attempt(BulkItem& item, NodeId node);
  /// What is sent: body and name of the item for that host.
  Result<CreateOneAction> action_for(const BulkItem& item,
                                     const TemplateVariables& variables) const;
  std::string reason_for(const BulkItem& item, const NodeId& node) const;
  asio::awaitable<Result<void>> claim_name(BulkItem& item, std::string name);
  /// Repeats the request as long as the host pulls the image.
  asio::awaitable<Result<bus::Reply>> ask(NodeId node, std::string action);
  /// `hostname`: the agent's name when it was asked, because the names of lost agents are not
  /// known.
  void classify(BulkItem& item, const NodeId& node, const std::string& hostname,
                const Result<bus::Reply>& answer);
  void classify_refusal(BulkItem& item, const NodeId& node, CreateReply reply);
  void take_refusal(BulkItem& item, const NodeId& node);
  void end(BulkItem& item, BulkItem::State state, CreateReply reply);
  void count(const BulkItem& item);
  void end_with(BulkItem& item, const Error& error);
  Loads loads() const;
  bool packs() const { return herd_.settings.strategy == placement::Strategy::binpack; }
  std::optional<NodeId> next_node(const Loads& loads, const BulkItem& item) const;

  Herd& herd_;
  NameClaims& claims_;
  BulkPlan plan_;
  std::shared_ptr<QuotaArbiter::Grant> grant_;
  Duration allowed_{};                  // For the whole bulk, without pulls.
  TimePoint deadline_;                  // Put off while an image is being pulled.
  std::optional<TimePoint> pulls_end_;  // No pull is waited for after this.
  std::vector<BulkItem> items_;
  std::map<NodeId, std::deque<BulkItem*>> queues_;
  std::map<NodeId, std::size_t> workers_;
  std::map<NodeId, std::size_t> reported_loads_;  // From hosts that declined.
  Loads extras_;  // What hosts have, or get, beyond their equal shares.
  struct Refusal {
    CreateReply reply;
    std::pair<std::string, int> text;
  };
  std::map<NodeId, Refusal> full_;  // By binpack: hosts that take no more of this bulk.
  std::size_t ended_ = 0;
  asio::experimental::channel<void(boost::system::error_code)> done_;
};

}  // namespace dockherd::agent
