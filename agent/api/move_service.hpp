// The verbs that move and update containers, and switch hosts. The agent beside the container
// carries them out.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>

#include "agent/actions/actions.hpp"
#include "agent/actions/herd_client.hpp"
#include "agent/api/workload_service.hpp"
#include "agent/controllers/drain/host_switch.hpp"
#include "agent/runtime/replace/mover.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// After drainOnStop, for containers that stand still.
inline constexpr std::chrono::minutes longest_wind_down{10};

/// Owned by Node. One thread only.
class MoveService {
 public:
  MoveService(Herd& herd, const Daemons& daemons, const OwnContainers& own_containers, Mover& mover,
              HostSwitch& host_switch, WorkService& workloads)
      : herd_(herd),
        daemons_(daemons),
        own_containers_(own_containers),
        mover_(mover),
        host_switch_(host_switch),
        workloads_(workloads),
        peers_(herd) {}

  /// For a client: asks the hosts concerned.
  asio::awaitable<VerbReply> pass_on(MoveVerb verb);
  /// For another agent, or this one: about this host.
  asio::awaitable<VerbReply> serve_here(MoveVerb verb);
  /// This host takes containers again, so a drain ends and stopped guests run.
  asio::awaitable<void> entered_pool(bool was_out);
  /// Moves the guests away, and waits for that. The next agent is in the pool again.
  asio::awaitable<void> drain_before_stop(TimePoint deadline);

 private:
  asio::awaitable<Result<NodeId>> host_concerned(MoveVerb& verb);
  asio::awaitable<Result<json>> rows_for(MoveVerb verb);
  asio::awaitable<Result<void>> switch_host(const MoveVerb& verb, const trust::Principal& user);
  asio::awaitable<Result<void>> set_pool(bool in_pool);
  asio::awaitable<void> add_the_rest(const MoveVerb& verb, std::vector<MoveStatus>& wishes);
  asio::awaitable<Result<json>> begin(const MoveVerb& verb, const trust::Principal& user);

  Herd& herd_;
  const Daemons& daemons_;
  const OwnContainers& own_containers_;
  Mover& mover_;
  HostSwitch& host_switch_;
  WorkService& workloads_;
  HerdClient peers_;
};

}  // namespace dockherd::agent
