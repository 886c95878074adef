// Finds out by which names and addresses this host's containers are in herd-wide networks.
// The daemon's list shows when something has changed; an inspection has the names.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/experimental/channel.hpp>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/network/name_asker.hpp"
#include "agent/network/networks_notice.hpp"
#include "agent/network/outside_names.hpp"
#include "agent/network/own_networks.hpp"
#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

class EndpointWatcher {
 public:
  /// All endpoints of a container, which replace those told before.
  using Tell = std::function<void(const std::string& container, std::vector<Endpoint> endpoints)>;

  EndpointWatcher(Herd& herd, docker_client::Docker& docker, OutsideNames& outside, Tell tell)
      : herd_(herd),
        docker_(docker),
        outside_(outside),
        tell_(std::move(tell)),
        wake_(herd.tasks.executor(), 1) {}

  void start();
  void listed(const docker_client::ContainerSummary& container);
  void removed(const std::string& container);
  /// Looks at all containers again: they were listed before their networks were known.
  void set_networks(std::vector<OwnNetwork> networks);

  /// By the ids of the running containers that are in such networks.
  const std::map<std::string, NameAsker>& askers() const { return askers_; }

 private:
  asio::awaitable<void> look_up_names();
  asio::awaitable<void> look_up(std::string container);
  asio::awaitable<void> list_all();

  Herd& herd_;
  docker_client::Docker& docker_;
  OutsideNames& outside_;
  Tell tell_;
  std::vector<OwnNetwork> networks_;
  std::map<std::string, std::string> signatures_;  // Of containers that are in a network.
  std::set<std::string> changed_;
  std::map<std::string, NameAsker> askers_;
  bool all_changed_ = false;
  asio::experimental::channel<void(boost::system::error_code)> wake_;
};

}  // namespace dockherd::agent
