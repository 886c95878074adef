// Checks what a user may have this host's daemon create or do. The host that acts checks by its own
// users file, whatever another host has allowed.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <set>
#include <string>

#include "agent/actions/actions.hpp"
#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"
#include "trust/create_policy.hpp"

namespace dockherd::agent {

class CreateGuard {
 public:
  struct Checked {
    CreateOneAction action;         ///< The create as it is to be carried out.
    std::set<std::string> volumes;  ///< Volumes for make_volumes() to create first.
    std::vector<std::string> warnings;
  };

  CreateGuard(Herd& herd, docker_client::Docker& docker) : herd_(herd), docker_(docker) {}

  /// Fails when the user may not create that, because the body breaks a rule, or names a container,
  /// a volume or a network that is not theirs. Creates nothing.
  asio::awaitable<Result<Checked>> check(CreateOneAction asked, TimePoint deadline);

  /// Creates volumes with the user's label, so that they own them. Volumes that the daemon creates
  /// along with a container get no label.
  asio::awaitable<Result<void>> make_volumes(std::set<std::string> names, trust::Principal user,
                                             TimePoint deadline);
  /// Removes these volumes when the container was not created after all: an empty volume that is
  /// left on a host could later be taken for the one that another host has. A volume in use stays.
  asio::awaitable<void> unmake_volumes(std::set<std::string> names, TimePoint deadline);

  /// Whether the user may act on the container, or look at it. Fails with not_found when it is not
  /// theirs, as if there were none.
  asio::awaitable<Result<void>> may_act(trust::Principal user, ContainerAction action,
                                        TimePoint deadline);

  /// The request, limited to the containers that the user may see.
  Result<ListAction> narrowed(ListAction action) const;

 private:
  Result<trust::Principal> known(const trust::Principal& user) const;
  asio::awaitable<Result<std::map<std::string, std::string>>> own_containers(
      std::set<std::string> names, std::string owner, TimePoint deadline);
  asio::awaitable<Result<std::set<std::string>>> missing_volumes(std::set<std::string> names,
                                                                 std::string owner,
                                                                 TimePoint deadline);
  asio::awaitable<Result<void>> own_networks(std::set<std::string> names, std::string owner,
                                             TimePoint deadline);
  asio::awaitable<Result<Checked>> check_for_admin(Checked checked, TimePoint deadline);
  asio::awaitable<Result<json>> ask(docker_client::DockerRequest request);

  Herd& herd_;
  docker_client::Docker& docker_;
};

}  // namespace dockherd::agent
