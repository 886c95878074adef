// The specifications of containers that are to run again elsewhere when their host is lost: their
// owner sends them to a few other agents, which keep them as long as owner and container are there.
// Soft state, like all else: a restarted owner sends them again.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/experimental/channel.hpp>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/state/herd.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/limits.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

/// Notice to a holder: encode_specification() of a container of the sender.
inline constexpr std::string_view topic_specification = "specification";
/// Notice to a holder: the id of a container whose specification is not needed any more.
inline constexpr std::string_view topic_specification_gone = "specification-gone";

/// Owned by Node. Lifecycle: start() spawns its loop into herd.tasks.
class SpecificationBackups {
 public:
  /// `most_bytes`: the limit for all that is kept for others.
  SpecificationBackups(Herd& herd, docker_client::Docker& docker,
                       std::size_t most_bytes = limits::specification_bytes);

  void start();

  // As the owner.
  void listed(const docker_client::ContainerSummary& summary);
  /// The container's limits or restart policy were updated.
  void changed(const std::string& id);
  void removed(const std::string& id);
  /// Agents have joined or are gone: other ones may have to keep this host's specifications.
  void agents_changed();
  /// Sends a holder its specifications again, because it may have lost them.
  void tell_again(const NodeId& holder);

  // As a holder: handle notices. Specifications beyond the limit are not kept, and that is logged.
  Result<void> take(const NodeId& owner, const std::string& text);
  void forget(const NodeId& owner, const std::string& text);
  /// Removes all that is kept for that owner, and returns it.
  std::vector<Specification> take_all_of(const NodeId& owner);

  std::size_t kept() const;

 private:
  struct Own {
    std::string listed_as;  // State and names: when they change it is inspected again.
    bool waits_for_data = false;
    Specification told;  // As sent to the holders; without holders: not sent yet.
  };

  asio::awaitable<void> tell_changes();
  asio::awaitable<void> choose_holders_again();
  asio::awaitable<void> look_at(std::string id);
  void tell(Own& own);
  void tell_gone(const Own& own, const std::vector<NodeId>& except);
  std::vector<NodeId> other_agents() const;
  void wake();

  Herd& herd_;
  docker_client::Docker& docker_;
  const std::size_t most_bytes_;
  std::map<std::string, Own> own_;
  std::set<std::string> to_inspect_;
  bool agents_changed_ = false;
  std::map<NodeId, std::map<std::string, Specification>> kept_;
  std::size_t kept_bytes_ = 0;
  bool told_full_ = false;
  asio::experimental::channel<void(boost::system::error_code)> wake_;
};

}  // namespace dockherd::agent
