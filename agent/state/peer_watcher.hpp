// Follows the other nodes: puts their status and containers into the node table and the directory,
// and tells new nodes what this node has. The only writer of the others' part of the directory.
//
// Nodes tell each other only changes, so one lost notice would leave a node with wrong data for
// good. Therefore a node sends a checksum of all that it has told with every change, and at
// intervals to one other node in turn, which costs each node the same in a herd of any size. A node
// that gets a different checksum asks for everything again.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "agent/claims/create_keys.hpp"
#include "agent/claims/name_claims.hpp"
#include "agent/claims/quota_arbiter.hpp"
#include "agent/controllers/reschedule/rescheduler.hpp"
#include "agent/controllers/reschedule/specification_backups.hpp"
#include "agent/controllers/reschedule/superseded_watcher.hpp"
#include "agent/ingress/ingress_service.hpp"
#include "agent/network/network_service.hpp"
#include "agent/state/docker_watcher.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/settings_exchange.hpp"
#include "bus/event_bus.hpp"

namespace dockherd::agent {

/// The parts for rescheduling, which are told when agents join or leave.
struct Rescheduling {
  SpecificationKeeper& specifications;
  Rescheduler& rescheduler;
  SupersededWatcher& superseded;
};

class PeerWatcher final : public bus::BusListener {
 public:
  PeerWatcher(Herd& herd, const DockerWatcher& own_containers, NameClaims& claims,
              QuotaJudge& quotas, CreateKeys& keys)
      : herd_(herd),
        own_containers_(own_containers),
        claims_(claims),
        quotas_(quotas),
        keys_(keys) {}

  void start();
  /// `gone` is called with the address of each agent that is lost or has left.
  void on_gone(std::function<void(const std::string& address)> gone) { gone_ = std::move(gone); }

  /// Set before start().
  void reschedule_with(Rescheduling rescheduling) { rescheduling_.emplace(rescheduling); }

  void exchange_settings_by(SettingsExchange& settings) { settings_ = &settings; }

  void tell_of_networks(NetworkService& networks, EntryService& entry) {
    networks_ = &networks;
    entry_ = &entry;
  }

  void on_peer_joined(const bus::PeerInfo& peer) override;
  void on_peer_lost(const bus::PeerInfo& peer, const std::string& reason) override;
  void on_session_renewed(const bus::PeerInfo& peer) override;
  void on_notice(const NodeId& from, const std::string& topic, const std::string& body) override;

  /// Stores a node's status. It comes as a notice, or as StatusVerb, which is answered.
  Result<void> take_status(const NodeId& from, const std::string& text);
  Result<void> forget_host(const std::string& notice);

 private:
  void tell_everything(const NodeId& to);
  asio::awaitable<void> tell_sums();
  void compare(const NodeId& from, const std::string& sum);
  Result<void> take_rescheduling(const NodeId& from, const std::string& topic,
                                 const std::string& body);
  Result<void> take_sum(const NodeId& from, const std::string& text);
  Result<void> take_containers(const NodeId& from, const std::string& text);

  Herd& herd_;
  const DockerWatcher& own_containers_;
  NameClaims& claims_;
  QuotaJudge& quotas_;
  CreateKeys& keys_;
  /// For each node: the text of its last status, and when it was asked for everything anew.
  struct Told {
    std::string status;
    std::optional<TimePoint> asked;
  };
  std::function<void(const std::string& address)> gone_;
  std::optional<Rescheduling> rescheduling_;
  SettingsExchange* settings_ = nullptr;
  NetworkService* networks_ = nullptr;
  EntryService* entry_ = nullptr;
  std::map<NodeId, Told> told_;
  NodeId sum_told_to_;
};

}  // namespace dockherd::agent
