// Decides on a failover: when a user asks for it, or on the leader by itself. Also tells the
// webhook what no primary can: that it is away, and that a backup is overdue.
#pragma once

#include <map>
#include <string>
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/controllers/standby/failover_plan.hpp"
#include "agent/controllers/workloads/webhook.hpp"
#include "agent/runtime/volume_book.hpp"

namespace dockherd::agent {

class Failover {
 public:
  Failover(Herd& herd, Store& store, VolumeBook& book, SwarmHosts& hosts, Webhook& webhook,
           ControlLoop& loop);

  /// Asks the standbys what they have. Changes nothing.
  asio::awaitable<Result<FailoverChoice>> choose(GroupVersion group, std::string wanted,
                                                 bool is_automatic);
  /// Fails when the standbys have changed since `group`; an automatic one also when the primary has
  /// been heard of.
  asio::awaitable<Result<void>> carry_out(GroupVersion group, FailoverChoice choice,
                                          bool is_automatic);

  /// For how long this agent has missed the primary; nothing when it is there.
  std::optional<Duration> absence_of(const VolumeGroup& group) const;

 private:
  struct Watch {
    std::pair<std::int64_t, std::int64_t> renewal;  // With its epoch.
    TimePoint renewed{};
    std::optional<TimePoint> away_since;
    std::string told;
  };

  std::optional<Duration> reconcile();
  void lead(const GroupVersion& group, Watch& watch);
  asio::awaitable<Result<void>> fail_over_by_itself(GroupVersion group);
  asio::awaitable<Result<void>> tell_overdue(GroupVersion group, std::int64_t due);
  void tell_once(const KnownGroup& group, const std::string& text);

  Herd& herd_;
  Store& store_;
  VolumeBook& book_;
  SwarmHosts& hosts_;
  Webhook& webhook_;
  ControlLoop& loop_;
  std::map<std::string, Watch> watches_;  // By the group's id.
};

}  // namespace dockherd::agent
