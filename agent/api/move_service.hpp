// The actions that move and update containers, and switch hosts. The agent beside the container
// carries them out.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "agent/actions/actions.hpp"
#include "agent/actions/herd_client.hpp"
#include "agent/api/workload_service.hpp"
#include "agent/controllers/drain/host_switch.hpp"
#include "agent/controllers/traffic/address_hook.hpp"
#include "agent/controllers/updates/update_controller.hpp"
#include "agent/runtime/replace/mover.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// How long a stopping agent waits after drainOnStop for moves whose containers are down.
inline constexpr std::chrono::minutes longest_wind_down{10};

class MoveService {
 public:
  MoveService(Herd& herd, const Daemons& daemons, const OwnContainers& own_containers, Mover& mover,
              UpdateController& updates, HostSwitch& host_switch, WorkloadService& workloads,
              AddressHook& address_hook)
      : herd_(herd),
        daemons_(daemons),
        own_containers_(own_containers),
        mover_(mover),
        updates_(updates),
        host_switch_(host_switch),
        workloads_(workloads),
        address_hook_(address_hook),
        peers_(herd) {}

  /// For a client: asks the hosts concerned.
  asio::awaitable<ActionReply> pass_on(MoveAction action);
  /// For another agent, or this one: about this host.
  asio::awaitable<ActionReply> serve_here(MoveAction action);
  /// This host takes containers again, so a drain ends and stopped managed containers run.
  asio::awaitable<void> uncordoned(bool was_out);
  /// Moves the managed containers away, and waits for that. The next agent is schedulable again.
  asio::awaitable<void> drain_before_stop(TimePoint deadline);

 private:
  asio::awaitable<Result<NodeId>> host_concerned(MoveAction& action);
  asio::awaitable<Result<json>> rows_for(MoveAction action);
  asio::awaitable<Result<void>> switch_host(const MoveAction& action, const trust::Principal& user);
  asio::awaitable<Result<void>> set_schedulable(bool schedulable);
  asio::awaitable<void> add_the_rest(const MoveAction& action, std::vector<MoveStatus>& requests);
  asio::awaitable<Result<json>> begin(const MoveAction& action, const trust::Principal& user);

  Herd& herd_;
  const Daemons& daemons_;
  const OwnContainers& own_containers_;
  Mover& mover_;
  UpdateController& updates_;
  HostSwitch& host_switch_;
  WorkloadService& workloads_;
  AddressHook& address_hook_;
  HerdClient peers_;
};

}  // namespace dockherd::agent
