// The memory, CPUs and ports that are reserved for this host's containers, kept up to date.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/experimental/channel.hpp>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "agent/state/herd.hpp"
#include "base/resources.hpp"
#include "docker_client/docker.hpp"
#include "placement/reservation.hpp"

namespace dockherd::agent {

/// Says whether this host can take one more container. The daemon's list does not show limits, so
/// each container is inspected once, one after the other. Those that this agent has created are
/// known without that.
/// Lifecycle: start() spawns its loop into herd.tasks.
class Reservations {
 public:
  Reservations(Herd& herd, docker_client::Docker& docker);

  void start();
  /// Called with the moment at which a container was created, in nanoseconds since 1970, when it
  /// has been inspected.
  void on_created(std::function<void(const std::string& id, std::int64_t nano)> told) {
    on_created_ = std::move(told);
  }

  /// The daemon lists the container in this state.
  void listed(const std::string& id, const std::string& state, const std::string& owner);
  /// The container's limits may have changed, so it is inspected again.
  void changed(const std::string& id);
  void removed(const std::string& id);

  /// Why this host cannot take a container of this name with this create body; nothing when it can.
  /// If the new container replaces an old one, what the old one has counts as free.
  std::optional<std::string> why_not(std::string_view name, const json& create_body) const;

  /// Chooses its dedicated CPUs and GPUs. Others can still take them until the caller has a Hold.
  void choose_processors(std::string_view name, json& create_body) const;
  void set_gpus(std::vector<std::string> gpus) { shares_.set_gpus(std::move(gpus)); }
  /// Why this host takes nothing at this hour.
  std::optional<std::string> why_closed() const;
  const placement::ShareLedger& shares() const { return shares_; }
  /// Whether why_not() might be wrong about an offer or about free cores, until more containers are
  /// inspected.
  bool lacks_shares_for(const json& create_body) const;

  /// How many containers with this HostConfig this host could take now, and why not one more; at
  /// most `most`, and then without a reason.
  struct Room {
    std::uint32_t containers = 0;
    std::optional<std::string> reason;
  };
  Room room_for(const json& host_config, std::uint32_t most) const;

  /// Reserves what a create under way will need, until the container is known or the reservation
  /// ends unused.
  class Hold {
   public:
    Hold(Reservations& reservations, const json& create_body);
    ~Hold();
    Hold(const Hold&) = delete;
    Hold& operator=(const Hold&) = delete;
    /// The create has succeeded: what was reserved belongs to this container.
    void made(const std::string& id);

   private:
    Reservations& reservations_;
    std::string key_;
    placement::Reservation reservation_;
    placement::Share share_;
    const std::string owner_;
  };

  /// What is reserved for a user's containers on this host, running or not. Nothing as long as some
  /// of them have not been inspected.
  std::optional<Resources> usage_of(const std::string& owner) const;
  /// The same for containers that are being created.
  Resources being_made_for(const std::string& owner) const;

  const Resources& totals() const { return ledger_.totals(); }

 private:
  std::optional<std::string> why_not(const placement::ReservationLedger& ledger,
                                     const placement::Reservation& asked) const;
  std::string replaced_by(std::string_view name, const json& body) const;
  asio::awaitable<void> learn();
  asio::awaitable<void> look_at(std::string id);
  asio::awaitable<void> leave_out_ports_of_image(std::string image,
                                                 std::vector<placement::PortClaim>& exposed);

  Herd& herd_;
  docker_client::Docker& docker_;
  placement::ReservationLedger ledger_;
  placement::ShareLedger shares_;
  std::map<std::string, placement::Reservation> known_;
  std::map<std::string, std::string> states_;  // As last listed.
  std::map<std::string, std::string> owners_;  // By container, where it has an owner.
  std::map<std::string, std::pair<std::string, placement::Reservation>>
      being_made_;                 // By the reservation's key: owner and what is reserved.
  std::set<std::string> unknown_;  // To be inspected.
  std::function<void(const std::string&, std::int64_t)> on_created_;
  std::uint64_t reservations_ever_ = 0;
  asio::experimental::channel<void(boost::system::error_code)> wake_;
};

}  // namespace dockherd::agent
