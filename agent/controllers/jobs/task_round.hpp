// A round: the leader tells a host what it is to run, and the host answers what has ended and how
// much room it has. Both say all each time, so a lost round costs nothing. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "agent/controllers/jobs/job.hpp"
#include "base/resources.hpp"

namespace dockherd::agent {

inline constexpr std::int64_t no_limit = std::int64_t{1} << 60;
/// A task takes one, or its share of a CPU if that is less.
inline constexpr std::int64_t task_slot = 1'000'000'000;

/// What each task of the job needs.
Resources need_of(const Job& job);

struct JobOrder {
  std::string name;
  std::int64_t serial = 0;  ///< Attempts up to this one that are not listed are over.
  std::vector<Attempt> attempts;
  bool stops = false;

  /// Ignores `serial`, which also changes with attempts on other hosts.
  bool operator==(const JobOrder& other) const {
    return attempts == other.attempts && stops == other.stops;
  }
};
DOCKHERD_JSON_STRUCT(JobOrder, name, serial, attempts, stops)

using JobOrders = std::map<std::string, JobOrder>;  ///< By the job's id.

struct HostReport {
  Resources room;                               ///< What would be free if it ran no tasks.
  std::map<std::string, Resources> taken;       ///< By user: what their other containers take.
  std::map<std::string, std::string> refusals;  ///< By the job's id; empty: it takes its tasks.
  std::map<std::string, std::vector<Outcome>> outcomes;  ///< By the job's id.
};
void to_json(json& value, const HostReport& report);
void from_json(const json& value, HostReport& report);

/// Notice to the leader: the sender has an outcome. The body is its hostname.
inline constexpr const char* topic_task_ended = "task-ended";

}  // namespace dockherd::agent
