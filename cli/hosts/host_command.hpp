// `dockherd host add|rm|upgrade`.
#pragma once

#include <memory>

#include "cli/output/command.hpp"

namespace dockherd::cli {

std::unique_ptr<Command> make_host_command();

}  // namespace dockherd::cli
