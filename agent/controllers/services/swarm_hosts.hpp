// The herd's hosts as services see them: with their labels, and for how long they have been away.
#pragma once

#include <map>
#include <string>

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/swarm_record.hpp"

namespace dockherd::agent {

class SwarmHosts {
 public:
  SwarmHosts(Herd& herd, Store& store, ServiceBook& book, ControlLoop& loop);

  ServiceHosts all();
  /// The first host by name whose agent knows services. In a herd with older agents that need not
  /// be Leader::host().
  std::string leader() const;
  /// Whether this agent leads, and has had the time to hear of all records and tasks.
  bool leads() const;

 private:
  Presence presence_of(const std::string& host, const NodeStatus* status,
                       const std::vector<LostNode>& lost);
  std::optional<Duration> forget_ended_drain();

  Herd& herd_;
  Store& store_;
  ServiceBook& book_;
  ControlLoop& loop_;
  std::map<std::string, TimePoint> away_since_;
  TimePoint last_join_{};
  std::optional<TimePoint> back_since_;  // This host is schedulable, and noted as drained.
};

}  // namespace dockherd::agent
