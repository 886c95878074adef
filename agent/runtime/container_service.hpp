// The actions about containers that exist: finds their owners, has these act, and merges the
// answers. Must not know how a container is created.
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

class ContainerService {
 public:
  ContainerService(Herd& herd, ActionExecutor& executor, engine_api::OwnerInspection& inspections)
      : herd_(herd), executor_(executor), inspections_(inspections), peers_(herd) {}

  /// Acts on one container, on several by their references, or on all that are selected.
  asio::awaitable<ActionReply> act(ContainerAction action);

  /// Acts on one of that host's containers, by its id, with the action's own timeout.
  asio::awaitable<ActionReply> act_at(NodeId node, std::string hostname, ContainerAction action);

 private:
  /// One of several, and what is known of it.
  struct Target {
    std::string reference;  ///< Stands in the answer as `id`.
    std::optional<SelectedContainer> selected;
  };

  asio::awaitable<void> await_new_containers(ContainerOperation operation,
                                             std::vector<std::string> references);
  asio::awaitable<ActionReply> act_on_one(ContainerAction action);
  asio::awaitable<ActionReply> act_on_selected(ContainerAction action);
  asio::awaitable<ActionReply> act_on_target(ContainerAction action, Target target);
  std::map<NodeId, std::vector<std::size_t>> by_host(const std::vector<Target>& targets) const;
  asio::awaitable<ActionReply> act_on_several(ContainerAction action, std::vector<Target> targets);
  /// `reference`: as the caller named it.
  asio::awaitable<ActionReply> act_for_caller(NodeId node, std::string hostname,
                                              std::string reference, ContainerAction action);
  asio::awaitable<ActionReply> hand_over(NodeId node, std::string hostname, ContainerAction action,
                                         TimePoint deadline);

  asio::awaitable<std::optional<ActionReply>> inspect_by_http(NodeId node, std::string hostname,
                                                              ContainerAction action,
                                                              TimePoint deadline);

  Result<ContainerLocation> locate(const std::string& reference) const;
  ActionReply not_located(const Error& error) const;
  ActionReply hidden(const std::string& reference) const;

  Herd& herd_;
  ActionExecutor& executor_;
  engine_api::OwnerInspection& inspections_;
  HerdClient peers_;
};

}  // namespace dockherd::agent
