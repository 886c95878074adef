// The verbs that move and update containers, and switch hosts. The agent beside the container
// carries them out.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>

#include "agent/actions/actions.hpp"
#include "agent/actions/herd_client.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

class HostSwitch;
class Mover;
struct MoveParts;
struct MoveStatus;

/// After drainOnStop, for containers that stand still.
inline constexpr std::chrono::minutes longest_wind_down{10};

/// Owned by ClusterService. One thread only.
class MoveService {
 public:
  explicit MoveService(Herd& herd);
  ~MoveService();

  /// Until then the verbs are refused.
  Mover& start(const MoveParts& parts);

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
  HerdClient peers_;
  const MoveParts* parts_ = nullptr;
  std::unique_ptr<Mover> mover_;
  std::unique_ptr<HostSwitch> switch_;
};

}  // namespace dockherd::agent
