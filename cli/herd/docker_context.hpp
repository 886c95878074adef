// The docker command's context for a herd. It has the name of dockherd's context, but can hold only
// one host.
#pragma once

#include <cstddef>
#include <optional>

#include "cli/herd/herd_target.hpp"

namespace dockherd::cli {

/// The index of the target's address that it points to; nothing if it points elsewhere.
std::optional<std::size_t> docker_context_address(const HerdTarget& target);

/// Points it from one of the target's addresses to this one, and tells the user.
void repoint_docker_context(const HerdTarget& target, std::size_t address);

}  // namespace dockherd::cli
