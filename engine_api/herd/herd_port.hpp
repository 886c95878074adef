// Port: what the Docker Engine API needs of the herd.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "base/resources.hpp"
#include "engine_api/herd/node_view.hpp"
#include "http/message_head.hpp"
#include "trust/principal.hpp"

namespace dockherd::engine_api {

/// What a daemon says of its host in GET /info; empty where it has not been asked yet.
struct EngineFacts {
  std::string operating_system;
  std::string os_type;
  std::string architecture;
  std::string kernel_version;
  std::string storage_driver;

  bool operator==(const EngineFacts&) const = default;
};

/// One host of the herd, as known here.
struct HerdNode {
  NodeView view;          ///< Its id, hostname, address, CPUs, memory and labels.
  std::string called_at;  ///< "10.0.0.1:40001": where its agent answers other agents.
  EngineFacts facts;
  std::size_t containers = 0;  ///< Running or not.
  bool self = false;
  bool schedulable = true;
  bool is_disk_full = false;  ///< Or nearly so.
  bool daemon_up = false;
  std::string daemon_error;  ///< Why it is not up.
  std::string api_version;   ///< Between its agent and its daemon; empty: not known yet.
  std::string docker_version;
  bool is_after_0_1 = false;      ///< Its agent knows BuildKit, chains of images and moves.
  bool knows_exposure = false;    ///< Its agent understands the label dockherd.expose.
  bool runs_services = false;     ///< Its agent knows services.
  bool knows_route_auth = false;  ///< Its agent knows the route options `auth` and `redirect-to`.
  /// It has dockherd-net, which connects its networks with those of other hosts.
  bool links_networks = false;
  bool is_linking = false;       ///< Its agent has just started: links_networks is not known yet.
  std::int64_t network_mtu = 0;  ///< What its link leaves for containers; 0: not known.
  /// Subnets that it reaches by other ways than Docker's networks: "192.168.1.0/24".
  std::vector<std::string> subnets;
};

/// A host that has left the herd without saying so.
struct LostHost {
  std::string name;
  std::string reason;

  /// "h2 (lost: silent)".
  std::string text() const { return name + " (lost: " + reason + ")"; }
};

/// A container of a lost host.
struct LostContainer {
  std::string host;
  std::string id;
  std::vector<std::string> names;
};

/// A name that containers of several hosts have.
struct NameCollision {
  struct Container {
    NodeView node;
    std::string id;  ///< 64 hexadecimal digits.
  };

  std::string name;
  std::vector<Container> containers;  ///< Sorted by id, at most 16.
  bool more = false;                  ///< There are more than these.
};

/// Where a container is.
struct FoundContainer {
  HerdNode node;
  std::string id;         ///< 64 hexadecimal digits.
  std::string reference;  ///< As its own daemon understands it: without "node/".
};

/// This host's containers as a list.
struct OwnList {
  std::string tag;  ///< Changes with the text.
  std::shared_ptr<const std::string> text;
};

/// What is to be created.
struct CreateOrder {
  json body;                ///< Docker's create body, for the daemon.
  std::string name;         ///< Empty: Docker makes one up.
  std::string platform;     ///< From the query; empty: none.
  std::string api_version;  ///< From the path: the version of the body; empty: none.
  http::HeaderList headers;
  trust::Principal caller;  ///< For whom; the host's agent checks their rights.
  /// Ids of the agents that may have it.
  std::vector<std::string> eligible;
  /// Those of them that are asked first, if any.
  std::vector<std::string> preferred;
  std::string preference;  ///< Why these come first; may be empty.
  /// Why each of the others may not, for the error when none can: "h1: cordoned".
  std::vector<std::string> reasons;
  std::shared_ptr<void> use;  ///< From begin_once(); null: there is no idempotency key.
};

/// The answer to a create.
struct CreateAnswer {
  CreateAnswer() = default;
  CreateAnswer(int http_status, std::string text) : status(http_status), body(std::move(text)) {}

  int status = 500;
  std::string body;  ///< Docker's: {"Id", "Warnings"} or {"message"}.
  std::string id;    ///< The container that exists now, and its host: for the audit log.
  std::string host;
};

/// What is known of earlier tries of a create that may be a repeat.
struct RepeatedCreate {
  std::optional<CreateAnswer> answer;  ///< Set when an earlier try has made the container.
  bool given_before = false;  ///< An earlier try was sent to a host; its outcome is unknown.
  std::shared_ptr<void> use;  ///< For CreateOrder. Reserves the idempotency key while it lives.
};

/// What a call has done to a container.
enum class ContainerChange { touched, stopped, removed };

class HerdPort {
 public:
  virtual ~HerdPort() = default;

  virtual std::string version() const = 0;  ///< This program's.
  /// All agents that are present, sorted by hostname, including this one.
  virtual std::vector<HerdNode> nodes() const = 0;
  virtual HerdNode self() const = 0;
  /// The newest API version that a daemon of the herd speaks, but none newer than this program
  /// knows.
  virtual std::string api_version() const = 0;
  /// Hosts that have left the herd without saying so, and what they had.
  virtual std::vector<LostHost> lost_hosts() const = 0;
  virtual std::vector<LostContainer> lost_containers() const = 0;

  /// Names that containers of several hosts have: the first `most` in alphabetical order, and how
  /// many there are.
  virtual std::vector<NameCollision> name_collisions(std::size_t most) const = 0;
  virtual std::size_t name_collision_count() const = 0;
  /// Sets the only listener. It is called when a collision begins, and when it ends, then with the
  /// containers that had the name.
  using CollisionListener = std::function<void(const NameCollision& collision, bool begins)>;
  virtual void on_name_collision(CollisionListener listener) = 0;

  /// Sets the only listener. It is called for each host that comes or goes, with "join", "leave" or
  /// "lost".
  using NodeListener = std::function<void(std::string_view action, const NodeView& node)>;
  virtual void on_node_change(NodeListener listener) = 0;

  /// Finds a container by full id, name, unique prefix of an id, or "node/" and one of these. Waits
  /// for the daemon's first answer when this host has just started. Fails with not_found or
  /// ambiguous, in Docker's words.
  virtual asio::awaitable<Result<FoundContainer>> find(std::string reference) = 0;

  /// This host's containers as the herd shows them, up to date: all, or only the running ones.
  virtual asio::awaitable<Result<OwnList>> own_list(bool all, TimePoint deadline) = 0;

  /// When a container of this host was created, in nanoseconds since 1970; 0: only the second is
  /// known.
  virtual std::int64_t created_nano(const std::string& id) const = 0;

  /// The CPUs and memory that this host has reserved for containers.
  virtual Resources reserved() const = 0;

  /// To be called when a call has changed a container of this host's daemon.
  virtual void changed(const std::string& id, ContainerChange change) = 0;
  /// To be called when a call has renamed or removed a container of any host: then this host knows
  /// it before the notice of the container's own host arrives.
  virtual void renamed(const FoundContainer& container, const std::string& name) = 0;
  virtual void removed(const FoundContainer& container) = 0;

  /// Whether containers in the network reach each other from host to host.
  virtual bool is_linked(const std::string& network) const = 0;
  /// Whether they also find each other by name: not in a network without a gateway's address.
  virtual bool serves_names(const std::string& network) const = 0;
  /// The images that schedules and jobs will need, although no container may have them now.
  virtual std::vector<std::string> images_needed() const = 0;
  /// Whether this host answers for the published ports of all hosts.
  virtual bool serves_all_ports() const = 0;
  /// To be called when another host's container runs, before its client hears of it: waits until
  /// this host answers on its ports.
  virtual asio::awaitable<void> wait_for_ports(std::string container) = 0;
  /// Before an exec in a container of this host: waits while it is frozen for a standby copy.
  virtual asio::awaitable<void> wait_for_thaw(std::string container) = 0;

  /// The host of the last removed container of that name; empty: there was none. Nothing when this
  /// agent has started recently and may not know.
  virtual std::optional<std::string> former_host(const std::string& name) const = 0;

  /// Reserves a container name in the whole herd for as long as the ticket lives. Fails with
  /// docker_refused (409) when the name is in use or reserved. An empty name is always free.
  class NameTicket {
   public:
    virtual ~NameTicket() = default;
    /// To be called when a container has got the name.
    virtual void used() = 0;
  };
  using Tickets = std::vector<std::shared_ptr<NameTicket>>;
  virtual asio::awaitable<Result<std::shared_ptr<NameTicket>>> claim_name(std::string name) = 0;
  /// The same for a network that is about to be created, or extended to more hosts.
  virtual asio::awaitable<Result<std::shared_ptr<NameTicket>>> claim_network(std::string name) = 0;
  /// The same for the address of a container of this agent that joins a herd-wide network.
  /// `endpoint`, Docker's settings, gets one when the daemon cannot choose it, and outlives the
  /// call. Fails with docker_refused (403).
  virtual asio::awaitable<Result<std::shared_ptr<NameTicket>>> claim_address(
      std::string network, json& endpoint, std::string container) = 0;
  /// Claims all addresses of a container of this host. Fails when its volumes are not to be used
  /// now.
  virtual asio::awaitable<Result<Tickets>> before_start(std::string container) = 0;

  /// Begins a create that a client may repeat without creating a second container. `request` is the
  /// text by which a repeat is recognized. Fails with docker_refused: 409 while another request
  /// with the key is under way, 422 when the key was used for something else, 503 when it cannot be
  /// known whether the container exists.
  virtual asio::awaitable<Result<RepeatedCreate>> begin_once(std::string key, std::string request,
                                                             trust::Principal caller) = 0;

  virtual asio::awaitable<CreateAnswer> create(CreateOrder order) = 0;
};

}  // namespace dockherd::engine_api
