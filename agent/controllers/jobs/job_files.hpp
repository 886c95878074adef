// A job's logs and results on this host: one volume, with logs/TASK/SERIAL and
// results/TASK.SERIAL/. So ended containers need not stay, and `docker system prune` takes nothing.
#pragma once

#include <cstdint>
#include <string>

#include "agent/controllers/jobs/job.hpp"
#include "agent/runtime/helper_containers.hpp"

namespace dockherd::agent {

inline std::string files_volume_of(const Job& job) {
  return "dockherd-job-" + job.name + "-" + job.id;
}

/// Reads the log of an ended container, and returns its last part. The parts before, if it is
/// large, are kept as earlier/TASK.SERIAL/NUMBER.
asio::awaitable<Result<std::string>> take_log(const HelperContainers& helpers, const Job& job,
                                              Attempt attempt, std::string container);

/// A log that may lack its beginning gets an empty file SERIAL.cut beside it.
asio::awaitable<Result<void>> keep_files(const HelperContainers& helpers, const Job& job,
                                         Attempt attempt, std::string log, bool with_results);

/// {"serial", "log", "is_cut", "is_shortened"} of the task's last attempt on this host, running or
/// ended; serial 0: there is none.
asio::awaitable<Result<json>> read_log(const HelperContainers& helpers, Job job, std::int64_t task,
                                       std::int64_t lines);

/// The id of a container of the job's owner that has the files at /files; null when there are none.
asio::awaitable<Result<json>> offer_files(const HelperContainers& helpers, Job job);

}  // namespace dockherd::agent
