// How much of a task's log its daemon keeps, and whether it may have dropped some. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "agent/controllers/jobs/job.hpp"

namespace dockherd::agent {

/// On a job's containers: the bytes of log that the daemon keeps at least, or "all". Only there
/// when the job has asked for it.
inline constexpr const char* log_size_label = "dockherd.log-size";
inline constexpr std::int64_t usual_log_size = 4'000'000;

/// 0: all.
std::int64_t log_size_of(const Job& job);

/// HostConfig.LogConfig of its tasks: two files of that size, so that one is always whole.
json log_config_of(const Job& job);

/// What that output takes in the daemon's files, which have a JSON object for each line.
std::int64_t size_at_daemon(std::string_view log);

/// Whether the beginning of a log may be missing. The daemon does not say when it rotates a file
/// away, so every log whose size_at_daemon() fills a file counts.
bool may_be_cut(const Job& job, std::int64_t bytes_at_daemon);

}  // namespace dockherd::agent
