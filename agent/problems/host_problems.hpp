// Finds the problems of hosts, and the differences between them. Pure.
#pragma once

#include "agent/problems/host_health.hpp"
#include "agent/problems/machine_port.hpp"
#include "agent/problems/survey.hpp"

namespace dockherd::agent {

struct AbsentHost {
  enum class Reason {
    lost,     ///< It has stopped answering.
    stopped,  ///< Its agent has said goodbye.
    unseen,   ///< The herd expects it, but this agent has not met it.
  };

  Reason reason = Reason::unseen;
  std::string detail;
  bool is_needed = true;  ///< It is in the herd's list of hosts, or has tasks or data.
  bool is_listed = false;
  bool has_just_left = false;  ///< Other hosts may not have reported that yet.
};
using AbsentHosts = std::map<std::string, AbsentHost>;

/// Call this first: other checks ask the survey which hosts are out.
void check_hosts(const HealthByHost& reports, const AbsentHosts& absent, Survey& survey);

std::optional<Problem> check_daemon(const HostHealth& report);

/// How far a host's clock is ahead of this agent's: by at least `low`, and at most `high`.
struct ClockOffset {
  std::int64_t low_ms = 0, high_ms = 0;
};
void check_clocks(const std::map<std::string, ClockOffset>& offsets, Survey& survey);
void check_round_trips(const HealthByHost& reports, Survey& survey);

Problem unreachable_host(const std::string& from, const std::string& host,
                         const std::string& error);

/// Nothing if there is enough room. `was_low` raises the limits, so that a disk that stays near
/// them is one problem, and not many.
std::optional<Problem> check_disk(const std::string& host, const std::string& path,
                                  const DiskSpace& disk, bool was_low);

/// A disk that `was_full` needs somewhat more room, so that the answer does not flap.
bool is_nearly_full(const DiskSpace& disk, bool was_full);

Problem address_hook_problem(const std::string& host, const std::string& failure);
Problem hanging_connections_problem(const std::string& host, const std::string& failure);

}  // namespace dockherd::agent
