// Carries out actions on this host's own daemon. The owner acts: whatever changes a container is
// done here, once. Must not know other hosts.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <set>
#include <string>

#include "agent/actions/actions.hpp"
#include "agent/actions/replies.hpp"
#include "agent/ingress/ingress_service.hpp"
#include "agent/network/network_service.hpp"
#include "agent/runtime/address_guard.hpp"
#include "agent/runtime/create_guard.hpp"
#include "agent/runtime/image_check.hpp"
#include "agent/runtime/image_puller.hpp"
#include "agent/state/docker_watcher.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

class ActionExecutor {
 public:
  /// Called before each create, to provide what the container needs on this host.
  using Provider = std::function<asio::awaitable<Result<void>>(const CreateOneAction& action,
                                                               TimePoint deadline)>;
  /// Called before each start or restart, with the container's id. An error refuses it.
  using StartCheck = std::function<Result<void>(const std::string& id)>;

  /// `api` need not be constructed yet.
  ActionExecutor(Herd& herd, docker_client::Docker& docker, engine_api::ApiContext& api,
                 DockerWatcher& watcher, Reservations& reservations, NetworkService& networks,
                 IngressService& ingress, AddressGuard& addresses, Provider provide,
                 StartCheck may_start)
      : herd_(herd),
        docker_(docker),
        watcher_(watcher),
        reservations_(reservations),
        networks_(networks),
        ingress_(ingress),
        addresses_(addresses),
        guard_(herd, docker),
        puller_(herd, docker, api),
        images_(herd, docker, api),
        provide_(std::move(provide)),
        may_start_(std::move(may_start)) {}

  ImagePuller& puller() { return puller_; }
  ImageCheck& images() { return images_; }
  DockerWatcher& watcher() { return watcher_; }

  /// Acts on one container, named by its full id or by anything that the daemon understands.
  /// Answers with one envelope.
  asio::awaitable<ActionReply> act(ContainerAction action, TimePoint deadline);
  /// Creates one container, and starts it if asked. If the status is not 200, `code` in the reply
  /// says whether anything was changed. "declined" comes with `load` when the only reason is that
  /// this host has more than `max_load` containers. `image_missing` names an image that could not
  /// be pulled, or, with code image_pulling, one that is still being pulled: ask again.
  asio::awaitable<ActionReply> create_one(CreateOneAction action, TimePoint deadline);
  /// The same for controllers. Returns the container's id.
  asio::awaitable<Result<std::string>> create_here(CreateOneAction action);

  /// Fails while its volumes must not be used here, or when another host's container has an address
  /// that was set for it.
  asio::awaitable<Result<AddressGuard::Tickets>> before_start(std::string container);

  /// Waits until the daemon has answered or failed once since this host's start: before that, the
  /// host does not know its containers. False when `deadline` comes first.
  asio::awaitable<bool> wait_until_asked(TimePoint deadline);
  /// An envelope with this host's containers or images.
  asio::awaitable<ActionReply> list(ListAction wanted, TimePoint deadline);
  /// {"has_image": bool}.
  asio::awaitable<ActionReply> has_image(HasImageAction action, TimePoint deadline);
  /// {"room", "reason"?}: how many such containers this host could take now, and why not one more.
  ActionReply room_for(const RoomForAction& action) const;
  /// This host as a row of list-nodes.
  std::string node_info() const;

 private:
  asio::awaitable<Result<docker_client::DockerResponse>> call_for(const ContainerAction& action,
                                                                  TimePoint deadline);
  /// Starts or restarts a container.
  asio::awaitable<Result<docker_client::DockerResponse>> start(docker_client::DockerRequest request,
                                                               std::string container);
  asio::awaitable<void> until_daemon_is_given_up();
  asio::awaitable<Result<docker_client::DockerResponse>> call_while_up(
      const ContainerAction& action, TimePoint deadline);
  asio::awaitable<Result<docker_client::DockerResponse>> stop_and_remove(
      const ContainerAction& action, TimePoint deadline);
  /// Creates a container and adopts it. Until then the create counts as under way.
  asio::awaitable<Result<docker_client::DockerResponse>> create_counted(
      const CreateOneAction& action, std::set<std::string> new_volumes, std::string& missing_image,
      TimePoint deadline);
  asio::awaitable<std::optional<docker_client::DockerResponse>> lacking_image(
      const CreateOneAction& action, TimePoint deadline);
  asio::awaitable<Result<docker_client::DockerResponse>> create_pulling(
      const CreateOneAction& action, std::set<std::string> new_volumes, std::string& missing_image,
      TimePoint deadline);
  /// Creates the container and its new volumes, or neither.
  asio::awaitable<Result<docker_client::DockerResponse>> create_with_volumes(
      const CreateOneAction& action, std::set<std::string> new_volumes, TimePoint deadline);
  /// Finds by its mark the container that an earlier try of this create has created or is still
  /// creating. Returns `conflict` if another container has the name.
  asio::awaitable<Result<docker_client::DockerResponse>> made_before(
      const CreateOneAction& action, docker_client::DockerResponse conflict, TimePoint deadline);
  std::optional<ActionReply> decline_for_load(const CreateOneAction& action) const;
  /// Returns a warning for the user, or nothing.
  asio::awaitable<Result<std::string>> check_image(const CreateOneAction& action,
                                                   TimePoint deadline);
  asio::awaitable<std::string> rescheduling_warning(const json& body, std::string id,
                                                    TimePoint deadline);
  asio::awaitable<ActionReply> create_checked(CreateGuard::Checked checked, std::string warning,
                                              TimePoint deadline);
  static ActionReply with_image(ActionReply reply, const std::string& missing_image);
  asio::awaitable<ActionReply> start_created(std::string id, ActionReply created,
                                             TimePoint deadline);
  std::optional<Error> cannot_signal(const ContainerAction& action) const;
  ActionReply failure(const Error& error) const;
  /// 404: it is not there. 409, to a removal by force: Docker is removing it already.
  static bool is_gone(const docker_client::DockerResponse& removal);
  /// The second of two calls failed. Even if its error proves that it did nothing, the first call
  /// has changed something.
  static Error after_change(const Error& error, const std::string& what_is_known);

  Herd& herd_;
  docker_client::Docker& docker_;
  DockerWatcher& watcher_;
  Reservations& reservations_;
  NetworkService& networks_;
  IngressService& ingress_;
  AddressGuard& addresses_;
  CreateGuard guard_;
  ImagePuller puller_;
  ImageCheck images_;
  Provider provide_;
  StartCheck may_start_;
};

}  // namespace dockherd::agent
