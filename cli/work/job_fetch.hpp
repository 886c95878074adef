// Copies a job's results and logs from its hosts: FOLDER/TASK/ and FOLDER/TASK.log, of each task's
// last attempt.
#pragma once

#include <filesystem>

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// `offer` is the answer to job-files. Returns the exit code.
int fetch_job(HerdClient& herd, const json& offer, const std::filesystem::path& folder);

inline constexpr const char* cut_log_remark =
    "has reached its size, so its beginning may be missing: \"--log-size all\" keeps all";

}  // namespace dockherd::cli
