// The verbs about containers that exist: finds their owners, has these act, and merges the answers.
// Must not know how a container is made.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/container_selection.hpp"
#include "agent/actions/herd_client.hpp"
#include "agent/actions/replies.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/state/herd.hpp"
#include "engine_api/containers/owner_inspection.hpp"

namespace dockherd::agent {

/// Owned by Node. One thread only.
class ContainerService {
 public:
  ContainerService(Herd& herd, VerbExecutor& executor, engine_api::OwnerInspection& inspections)
      : herd_(herd), executor_(executor), inspections_(inspections), peers_(herd) {}

  /// Acts on one container, on several by their references, or on all that are selected.
  asio::awaitable<VerbReply> act(ContainerVerb verb);

  /// Acts on one of that node's containers, by its id, with the action's own timeout.
  asio::awaitable<VerbReply> act_at(NodeId node, std::string hostname, ContainerVerb verb);

 private:
  /// One of several, and what is known of it.
  struct Target {
    std::string reference;  ///< Stands in the answer as `id`.
    std::optional<SelectedContainer> selected;
  };

  asio::awaitable<VerbReply> act_on_one(ContainerVerb verb);
  asio::awaitable<VerbReply> act_on_selected(ContainerVerb verb);
  asio::awaitable<VerbReply> act_on_target(ContainerVerb verb, Target target);
  std::map<NodeId, std::vector<std::size_t>> by_host(const std::vector<Target>& targets) const;
  asio::awaitable<VerbReply> act_on_several(ContainerVerb verb, std::vector<Target> targets);
  /// `reference`: as the caller named it.
  asio::awaitable<VerbReply> act_for_caller(NodeId node, std::string hostname,
                                            std::string reference, ContainerVerb verb);
  asio::awaitable<VerbReply> hand_over(NodeId node, std::string hostname, ContainerVerb verb,
                                       TimePoint deadline);

  asio::awaitable<std::optional<VerbReply>> inspect_by_http(NodeId node, std::string hostname,
                                                            ContainerVerb verb, TimePoint deadline);

  Result<ContainerLocation> locate(const std::string& reference) const;
  VerbReply not_located(const Error& error) const;
  VerbReply hidden(const std::string& reference) const;

  Herd& herd_;
  VerbExecutor& executor_;
  engine_api::OwnerInspection& inspections_;
  HerdClient peers_;
};

}  // namespace dockherd::agent
