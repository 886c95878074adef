// When services that do not run all the time begin and end: scheduled ones, and one-off ones. Pure.
#pragma once

#include "agent/controllers/services/task_slots.hpp"

namespace dockherd::agent {

/// Whether the task's program is known not to have started, as when its image or its command is
/// missing.
bool has_not_begun(const ServiceTask& task, const SeenTask& seen);

/// Notes the time that has come, and returns whether a run begins now. Runs never overlap, and wait
/// for the outcome of a release in progress.
bool begins_scheduled_run(TaskSlots& slots);

/// Both times are seconds since 1970. 0 if the service is stopped, or has no schedule.
std::int64_t next_scheduled_run(const Service& service, std::int64_t now);

/// Whether the client of a one-off service has left it behind: its task has ended, or was never
/// started.
bool is_abandoned_one_off(TaskSlots& slots);

}  // namespace dockherd::agent
