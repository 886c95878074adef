// An attempt as a container: how it is created, and what its end means. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "agent/controllers/jobs/job.hpp"

namespace dockherd::agent {

/// "sim.ann-17-ID.SERIAL". The volume for its results is called the same.
std::string task_name(const Job& job, const Attempt& attempt);
json task_body(const Job& job, const Attempt& attempt);

/// What the daemon and its events have told of a container that has ended.
struct TaskExit {
  std::int64_t code = -1;  ///< -1: it is gone, and nobody saw how it ended.
  bool was_seen = false;   ///< There was an event of its end.
  bool was_signalled = false;
  bool lacked_memory = false;
  bool ran_out_of_time = false;
  bool was_cancelled = false;
  std::string start_error;
};

Outcome outcome_of(const TaskExit& exit, const Job& job);

/// At most so many lines and bytes from the end.
std::string last_lines(std::string_view text, std::int64_t lines, std::size_t bytes);

}  // namespace dockherd::agent
