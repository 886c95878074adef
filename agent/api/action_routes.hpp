// The table that says which part carries out which action, whether it came by HTTP or by the bus.
#pragma once

#include <functional>
#include <map>

#include "agent/api/host_service.hpp"
#include "agent/api/project_service.hpp"
#include "agent/api/route_service.hpp"
#include "agent/api/settings_service.hpp"
#include "agent/api/workload_service.hpp"
#include "agent/runtime/container_service.hpp"
#include "agent/runtime/creator.hpp"
#include "agent/state/peer_watcher.hpp"

namespace dockherd::agent {

/// What is known of a request besides its action.
struct ActionCall {
  trust::Principal caller;
  std::string request;  ///< As it was sent, to recognize a repeat by.
  NodeId from;          ///< This and the following are set for the local scope only.
  TimePoint deadline{};
  bool deadline_given = false;
};

class HistoryService;
class ProblemService;
class VolumeService;

class ActionRoutes {
 public:
  /// An action is for the whole herd, or says "local" on the bus and is for this host alone.
  enum class Scope { herd, local };

  ActionRoutes(Herd& herd, ActionExecutor& executor, Creator& creator, ContainerService& containers,
               HostService& hosts, MoveService& moves, WorkloadService& workloads,
               SettingsService& settings, PeerWatcher& peers, NameClaims& claims,
               QuotaArbiter& quotas, CreateKeys& keys, RouteService& routes, VolumeService& volumes,
               ProjectService& projects, ProblemService& problems, HistoryService& history);

  /// `request` is an action as a client sent it. `key` comes from the header Idempotency-Key, and
  /// is used when the action has none. Always answers.
  asio::awaitable<ActionReply> execute(std::string request, trust::Principal caller,
                                       std::string key = {});

  /// The arguments outlive the call, which may move from them.
  asio::awaitable<ActionReply> route(Scope scope, Action& action, ActionCall& call) const;

 private:
  using Handler = std::function<asio::awaitable<ActionReply>(Action&, ActionCall&)>;

  /// `handle` takes the typed action and the call. It returns an ActionReply, or a coroutine of
  /// one.
  template <typename Typed, typename Handle>
  void add(std::initializer_list<Scope> scopes, Handle handle);
  void add_claims(NameClaims& claims, QuotaArbiter& quotas, CreateKeys& keys);

  std::map<std::pair<Scope, std::size_t>, Handler> routes_;  // By the index in Action.
};

}  // namespace dockherd::agent
