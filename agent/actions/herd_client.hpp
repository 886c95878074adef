// Asks other hosts by the bus: one of them, or all. Must not know what is asked.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "agent/actions/herd_lists.hpp"
#include "agent/actions/replies.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// Turns a host's answer into one for a client: a failure gets an envelope.
ActionReply to_reply(const Result<bus::Reply>& answer, const std::string& hostname);

class HerdClient {
 public:
  explicit HerdClient(Herd& herd) : herd_(herd) {}

  /// The one agent of that hostname. Fails, with field "hostname", with not_found or ambiguous, or
  /// with not_sent when it is lost.
  Result<NodeId> node_named(const std::string& hostname) const;
  /// Hosts that were lost within the last hour, sorted by name.
  std::vector<std::string> lost_hosts() const;

  /// Asks one host, which carries out the action itself.
  asio::awaitable<Result<bus::Reply>> ask(NodeId node, std::string action, TimePoint deadline,
                                          bus::Lane lane = bus::Lane::work) const;
  /// Asks all agents that are there, this one among them. Answers are sorted by hostname.
  asio::awaitable<std::vector<NodeAnswer>> ask_all(std::string action, TimePoint deadline,
                                                   bus::Lane lane = bus::Lane::work) const;

  /// Returns when this agent has heard all that the others have announced so far, or after half a
  /// second. A client may name a container that it has just created through another host.
  asio::awaitable<void> catch_up() const;

  /// For a task that begins now.
  TimePoint task_deadline() const { return herd_.clock.now() + herd_.settings.task_timeout; }

 private:
  Herd& herd_;
};

}  // namespace dockherd::agent
