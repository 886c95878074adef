// Networks and volumes are created on every schedulable host, or on none.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <optional>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

/// What is to be created.
struct MakeOrder {
  explicit MakeOrder(NodeCall first_call) : call(std::move(first_call)) {}

  std::vector<HerdNode> hosts;  ///< At least one.
  NodeCall call;
  /// A 409 means that the host already has it. That is fine as long as another host lacks it.
  bool conflict_means_there = false;
  /// The call for the other hosts, when it depends on what the first one made.
  std::function<NodeCall(const NodeCall& call, const HostAnswer& first)> for_others;
  /// How to remove what a host has made, or nothing when it was there before.
  std::function<std::optional<NodeCall>(const HerdNode& host, const HostAnswer& made)> undo;
};

/// Asks the first host and, when it has not refused, the others. The answer is that of the first
/// host that made it; when one fails, what was created is removed again and the answer names that
/// host.
asio::awaitable<HostAnswer> create_on_all_hosts(ApiContext& context, MakeOrder order);

/// The answer to a removal, from those of all hosts that had the thing: 204 unless one refused.
HostAnswer removal_answer(std::vector<HostAnswer> answers);

/// The deadline for a change of a host's networks or volumes.
TimePoint change_deadline(const ApiContext& context);

/// For a change that concerns no other host, or that any daemon will refuse.
asio::awaitable<void> answer_by_own_daemon(ApiContext& context, http_api::Exchange& exchange,
                                           NodeCall call);

}  // namespace dockherd::engine_api
