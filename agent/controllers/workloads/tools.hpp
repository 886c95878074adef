// The herd's own small containers. Their image has one file, dockherd-files, which is a part of the
// agent.
#pragma once

#include <string>

#include "agent/controllers/workloads/work_parts.hpp"

namespace dockherd::agent {

/// "dockherd-ROLE-ID-…", different on each host.
std::string tool_name(const Herd& herd, const std::string& role, const std::string& id);

/// Takes the place of one of that name. Without a Cmd it cannot run, and serves to reach its
/// volumes.
asio::awaitable<Result<void>> create_tool(const WorkParts& parts, std::string name, json body);
/// Starts it, too, and waits until it is ready.
asio::awaitable<Result<void>> run_tool(const WorkParts& parts, std::string name, json body);

/// Makes one that cannot run, through which `owner` reaches a volume by Docker's archive calls.
/// Returns its id.
asio::awaitable<Result<json>> offer_volume(const WorkParts& parts, std::string name,
                                           std::string owner, std::string bind,
                                           json labels = json::object());

/// What a container without a terminal has written; empty when it is gone.
asio::awaitable<Result<std::string>> output_of(const WorkParts& parts, std::string container);

/// Removes the containers, and then the volumes, that have the id of a job or a cluster in their
/// names.
asio::awaitable<Result<void>> remove_all_of(const WorkParts& parts, std::string id);

}  // namespace dockherd::agent
