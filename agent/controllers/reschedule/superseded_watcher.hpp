// When a lost host returns and one of its containers runs elsewhere, the old container is stopped
// and renamed, or removed (setting `superseded`) unless it has volumes. A new container that was
// created and never started is started.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/controllers/reschedule/data_warnings.hpp"
#include "agent/state/docker_watcher.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

/// Notice: the ids of the containers that a container of the sender replaces, its own id, and its
/// name and owner, which the replaced ones must have, too:
/// {"ids":[…],"by":ID,"name":NAME,"owner":NAME}.
inline constexpr std::string_view topic_superseded = "superseded";

/// Tells other hosts which containers this host's containers replace, and retires this
/// host's own containers that are replaced. A label of the new container names those that it
/// replaces, so no agent has to remember them. Anybody can write a label, so a container is retired
/// only when it asks for rescheduling, has the new one's name and owner, and the new one is there.
class SupersededWatcher {
 public:
  SupersededWatcher(Herd& herd, docker_client::Docker& docker, DockerWatcher& watcher);

  /// Handles the notice.
  Result<void> take(const NodeId& from, const std::string& text);

 private:
  /// A container of this host that replaces others, or one of any host that replaces one of ours.
  struct Replacing {
    std::string id;
    std::string name;
    std::string owner;
    std::vector<std::string> ids;  ///< The containers that it replaces.
  };

  void listed(const docker_client::ContainerSummary& summary);
  void removed(const std::string& id);
  /// The peer may have been away while its containers were replaced.
  void on_joined(const NodeId& peer);
  void tell(const NodeId& to, const Replacing& replacing);
  std::vector<std::string> made_beside(const Replacing& other) const;
  static bool stays_before(const Replacing& one, const Replacing& other);
  void note_replaced(const Replacing& replacing);
  void begin_to_retire(const std::string& id);
  void begin_to_start(const docker_client::ContainerSummary& summary);
  asio::awaitable<void> start_if_left(std::string id);
  asio::awaitable<void> retire(std::string id, Replacing by);
  asio::awaitable<json> inspect_if_replaced(std::string id, Replacing by);
  asio::awaitable<Result<void>> call(docker_client::DockerRequest request);
  asio::awaitable<Result<void>> stop_for_good(std::string id);

  Herd& herd_;
  docker_client::Docker& docker_;
  DockerWatcher& watcher_;
  DataWarnings data_warnings_;
  std::map<std::string, Replacing> replacing_;  // By the new id.
  std::map<std::string, Replacing> replaced_;   // By the old id.
  std::set<std::string> retiring_;
  std::set<std::string> starting_;  // New containers of this host.
};

}  // namespace dockherd::agent
