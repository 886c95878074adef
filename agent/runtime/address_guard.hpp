// Ensures that no two hosts assign the same address in a herd-wide network, and that each host can
// use the whole subnet. Daemons choose from ranges of their own, and know only their own
// containers. See engine_api/networks/borrowed_address.hpp.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "agent/claims/name_claims.hpp"
#include "agent/network/network_service.hpp"
#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

class AddressGuard {
 public:
  using Ticket = std::shared_ptr<NameClaims::Ticket>;
  using Tickets = std::vector<Ticket>;

  /// Whether a failover has left the container with this id behind.
  using IsLeftBehind = std::function<bool(const std::string& container)>;

  AddressGuard(Herd& herd, docker_client::Docker& docker, NameClaims& claims,
               const NetworkService& networks, IsLeftBehind is_left_behind)
      : herd_(herd),
        docker_(docker),
        claims_(claims),
        networks_(networks),
        is_left_behind_(std::move(is_left_behind)) {}

  /// Begins to look for containers that have got another host's address.
  void start();

  /// Reserves the address of a container that joins a network of this host, as long as the ticket
  /// lives. `endpoint` gets one if the daemon cannot choose it, and outlives the call. Fails with
  /// docker_refused (403) when another container has it, or none is free. The ticket may be null.
  asio::awaitable<Result<Ticket>> before_connect(std::string network, json& endpoint,
                                                 std::string container);
  /// Does so for all networks of a container of this host, before it is started.
  asio::awaitable<Result<Tickets>> before_start(std::string container);
  /// To be called when the container runs: the others hear of it within moments.
  static void used(const Tickets& tickets);

  /// Docker 26 drops an endpoint's MAC address when it is connected again. So one that has a MAC
  /// address borrows its IP address from the beginning, and keeps it.
  void before_create(json& body);

 private:
  asio::awaitable<Result<Ticket>> claim(std::uint32_t vni, std::string address,
                                        std::string container);
  asio::awaitable<Result<Ticket>> choose(OwnNetwork network, json& endpoint, std::string container,
                                         bool must_borrow);
  asio::awaitable<std::set<std::string>> addresses_at_daemon(std::string network);
  asio::awaitable<Result<json>> inspect(std::string container);
  asio::awaitable<Result<Ticket>> borrow(OwnNetwork network, json& endpoint,
                                         std::set<std::string> taken, std::string before);
  asio::awaitable<Result<void>> tell_network(std::string network, std::string step,
                                             std::string container, json endpoint);
  asio::awaitable<Result<void>> reconnect(std::string network, std::string container, json endpoint,
                                          json before);
  asio::awaitable<void> watch();
  asio::awaitable<void> give_other_address(OwnNetwork network, std::string container);

  Herd& herd_;
  docker_client::Docker& docker_;
  NameClaims& claims_;
  const NetworkService& networks_;
  IsLeftBehind is_left_behind_;
  /// By VNI. Each start that leaves the choice to the daemon holds a copy until it has ended.
  std::map<std::uint32_t, Ticket> starting_;
};

}  // namespace dockherd::agent
