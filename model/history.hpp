// What hosts keep of the past: the logs of removed tasks, resource usage, and the timeline. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/json_structs.hpp"

namespace dockherd::model {

/// The log of a task whose container has been removed.
struct KeptLog {
  std::string container, task;  ///< Their ids.
  std::string name;             ///< The container's: "shop_web.1.TASK".
  std::string service, service_id;
  std::string project, key;  ///< "shop" and "web"; empty for a service without a project.
  std::string host, owner;
  std::int64_t slot = 0;  ///< 0 in a global service.
  /// The times of its first and its last line, in seconds since 1970.
  std::int64_t started = 0, ended = 0;
  bool has_terminal = false;
};
DOCKHERD_JSON_STRUCT(KeptLog, container, task, name, service, service_id, project, key, host, owner,
                     slot, started, ended, has_terminal)

/// What a host or a service has used in one interval. `requests` and `errors` are totals; the rest
/// are averages.
struct UsagePoint {
  std::int64_t time = 0;  ///< The start of the interval, in seconds since 1970.
  double cpus = 0;
  std::int64_t memory_bytes = 0;
  std::int64_t disk_used_bytes = 0;  ///< Only for a host.
  std::int64_t disk_bytes_per_second = 0;
  std::int64_t requests = 0, errors = 0;
};
DOCKHERD_JSON_STRUCT(UsagePoint, time, cpus, memory_bytes, disk_used_bytes, disk_bytes_per_second,
                     requests, errors)

struct UsageHistory {
  std::int64_t step = 0;  ///< The length of an interval, in seconds.
  std::vector<UsagePoint> points;
};
DOCKHERD_JSON_STRUCT(UsageHistory, step, points)

struct TimelineEvent {
  std::string id;         ///< The same on all hosts.
  std::int64_t time = 0;  ///< Milliseconds since 1970.
  std::string kind;       ///< "release", "failover", "problem" or "change".
  std::string text;
  std::string project, user;  ///< Each is empty if it does not apply.
  std::int64_t release = 0;   ///< The number of the release that begins with this event.
  bool is_bad = false;
  std::string owner;        ///< An operator sees only their own events,
  bool is_for_all = false;  ///< and these.
};
DOCKHERD_JSON_STRUCT(TimelineEvent, id, time, kind, text, project, user, release, is_bad, owner,
                     is_for_all)

}  // namespace dockherd::model
