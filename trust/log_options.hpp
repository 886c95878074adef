// What an operator may put into LogConfig.Config. It is limited because log drivers run in the
// daemon, with the templates and buffers that they are given. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/json_reader.hpp"

namespace dockherd::trust {

/// `usual`: all options of the driver are known here. For another driver that the user is allowed,
/// only the options that every driver takes are checked.
Result<void> check_log_options(const std::string& place, const json& config, bool usual);

/// Whether a tag has only plain text and the names of the container, its image and the daemon. The
/// daemon runs any other template like a program: {{pad .ID 200000000000 0}} takes all its memory.
bool is_plain_log_tag(std::string_view tag);

/// Whether it is a size of at most 64 MiB, written as digits and at most one of b, k, m and g.
bool is_modest_buffer(std::string_view size);

}  // namespace dockherd::trust
