// The herd as the Docker Engine API needs it (port HerdPort).
#pragma once

#include <string>

#include "agent/claims/create_keys.hpp"
#include "agent/claims/name_claims.hpp"
#include "agent/claims/quota_arbiter.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/state/docker_watcher.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/reservations.hpp"
#include "base/version.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::agent {

class DockerHerd final : public engine_api::HerdPort {
 public:
  using ImagesNeeded = std::function<std::vector<std::string>()>;
  /// The id of the container that a service has by that name; empty: none.
  using TaskNamed = std::function<std::string(const std::string& name)>;

  DockerHerd(Herd& herd, DockerWatcher& watcher, Reservations& reservations,
             ActionExecutor& executor, NameClaims& claims, QuotaArbiter& quotas, CreateKeys& keys,
             const NetworkService& networks, IngressService& ingress, AddressGuard& addresses,
             ImagesNeeded images_needed, TaskNamed task_named);

  std::string version() const override { return dockherd::version(); }
  std::vector<engine_api::HerdNode> nodes() const override;
  engine_api::HerdNode self() const override;
  std::string api_version() const override;
  std::optional<std::string> former_host(const std::string& name) const override;
  std::vector<engine_api::LostHost> lost_hosts() const override;
  std::vector<engine_api::LostContainer> lost_containers() const override;
  std::vector<engine_api::NameCollision> name_collisions(std::size_t most) const override;
  std::size_t name_collision_count() const override {
    return herd_.name_collisions.standing().size();
  }
  void on_name_collision(CollisionListener listener) override {
    on_collision_ = std::move(listener);
  }
  void on_node_change(NodeListener listener) override { on_node_ = std::move(listener); }
  asio::awaitable<Result<engine_api::FoundContainer>> find(std::string reference) override;
  asio::awaitable<Result<engine_api::OwnList>> own_list(bool all, TimePoint deadline) override;
  std::int64_t created_nano(const std::string& id) const override {
    return watcher_.created_nano(id);
  }
  Resources reserved() const override;
  bool is_linked(const std::string& network) const override { return networks_.is_linked(network); }
  bool serves_all_ports() const override { return ingress_.is_open(); }
  asio::awaitable<void> wait_for_ports(std::string container) override {
    return ingress_.wait_for(std::move(container));
  }
  asio::awaitable<void> wait_for_thaw(std::string container) override {
    return herd_.freezes.before_exec(std::move(container));
  }
  void changed(const std::string& id, engine_api::ContainerChange change) override;
  void renamed(const engine_api::FoundContainer& container, const std::string& name) override;
  void removed(const engine_api::FoundContainer& container) override;
  asio::awaitable<Result<std::shared_ptr<NameTicket>>> claim_name(std::string name) override {
    return claims_.claim(std::move(name));
  }
  asio::awaitable<Result<std::shared_ptr<NameTicket>>> claim_network(std::string name) override {
    // No container's name has a space in it.
    return claims_.claim("network " + name, NameClaims::LostHosts::keep_names,
                         NameClaims::IfAgentIsGone::ends_soon);
  }
  asio::awaitable<Result<std::shared_ptr<NameTicket>>> claim_address(
      std::string network, json& endpoint, std::string container) override {
    return addresses_.before_connect(std::move(network), endpoint, std::move(container));
  }
  bool serves_names(const std::string& network) const override {
    const OwnNetwork* own = networks_.own(network);
    return own != nullptr && own->has_gateway;
  }
  std::vector<std::string> images_needed() const override { return images_needed_(); }
  asio::awaitable<Result<Tickets>> before_start(std::string container) override {
    return executor_.before_start(std::move(container));
  }
  asio::awaitable<Result<engine_api::RepeatedCreate>> begin_once(std::string key,
                                                                 std::string request,
                                                                 trust::Principal caller) override;
  asio::awaitable<engine_api::CreateAnswer> create(engine_api::CreateOrder order) override;

 private:
  engine_api::HerdNode node_of(const NodeId& id, const NodeStatus& status) const;
  engine_api::NameCollision collision_of(const std::string& name,
                                         const Resolution& containers) const;
  Error not_found(const std::string& reference) const;
  Result<engine_api::FoundContainer> find_now(const std::string& reference) const;

  Herd& herd_;
  DockerWatcher& watcher_;
  Reservations& reservations_;
  ActionExecutor& executor_;
  NameClaims& claims_;
  QuotaArbiter& quotas_;
  CreateKeys& keys_;
  const NetworkService& networks_;
  IngressService& ingress_;
  AddressGuard& addresses_;
  ImagesNeeded images_needed_;
  TaskNamed task_named_;
  CollisionListener on_collision_;
  NodeListener on_node_;
};

}  // namespace dockherd::agent
