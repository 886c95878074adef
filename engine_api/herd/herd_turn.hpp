// Lets one agent at a time do something. Each side of a split has a turn of its own.
#pragma once

#include <memory>
#include <string>

#include "base/task_group.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::engine_api {

/// How soon to try again.
inline constexpr std::chrono::milliseconds turn_look{200};

/// The turn lasts while the result lives; null: somebody else has it. `subject` has a space in it,
/// so it is no container's name.
asio::awaitable<std::shared_ptr<void>> try_turn(HerdPort& herd, Clock& clock, TaskGroup& tasks,
                                                std::string subject);

}  // namespace dockherd::engine_api
