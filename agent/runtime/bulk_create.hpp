// Carries out one bulk of creates, from the hosts' shares to the result of every item. Runs on the
// agent that was asked; each container is one request to the agent that is to create it, a few in
// flight to each agent, so that when an agent dies only those in flight are in doubt and the rest
// go elsewhere.
#pragma once

#include <boost/asio/experimental/channel.hpp>
#include <deque>

#include "agent/runtime/create.hpp"

namespace dockherd::agent {

/// Lifecycle: construct, run() once.
class BulkCreate : public std::enable_shared_from_this<BulkCreate> {
 public:
  BulkCreate(Herd& herd, NameClaims& claims, BulkPlan plan);

  /// Returns when every item has been answered or is past its deadline. While a host pulls the
  /// image, the deadline is put off, for at most the time that a pull may take.
  asio::awaitable<void> run();

  /// All items, by number. Complete after run().
  const std::vector<BulkItem>& items() const { return items_; }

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
