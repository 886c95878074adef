// Follows the other hosts: puts their status and containers into the host table and the directory,
// and tells new hosts what this host has. The only writer of the others' part of the directory.
//
// Hosts tell each other only changes, so one lost notice would leave a host with wrong data for
// good. Therefore a host sends a checksum of all that it has told with every change, and at
// intervals to one other host in turn, which costs each host the same in a herd of any size. A host
// that gets a different checksum asks for everything again.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <optional>
#include <string>

#include "agent/state/docker_watcher.hpp"
#include "agent/state/herd.hpp"
#include "bus/event_bus.hpp"

namespace dockherd::agent {

class PeerWatcher final : public bus::BusListener {
 public:
  PeerWatcher(Herd& herd, const DockerWatcher& own_containers);

  void start();

  void on_peer_joined(const bus::PeerInfo& peer) override;
  void on_peer_lost(const bus::PeerInfo& peer, const std::string& reason) override;
  void on_session_renewed(const bus::PeerInfo& peer) override;
  void on_notice(const NodeId& from, const std::string& topic, const std::string& body) override;

  /// Stores a host's status. It comes as a notice, or as StatusAction, which is answered.
  Result<void> take_status(const NodeId& from, const std::string& text);

 private:
  Result<void> forget_host(const std::string& notice);
  void tell_everything(const NodeId& to);
  asio::awaitable<void> tell_sums();
  void compare(const NodeId& from, const std::string& sum);
  Result<void> take_sum(const NodeId& from, const std::string& text);
  Result<void> take_containers(const NodeId& from, const std::string& text);

  Herd& herd_;
  const DockerWatcher& own_containers_;
  /// For each host: the text of its last status, and when it was asked for everything again.
  struct Told {
    std::string status;
    std::optional<TimePoint> asked;
  };
  std::map<NodeId, Told> told_;
  NodeId sum_told_to_;
};

}  // namespace dockherd::agent
