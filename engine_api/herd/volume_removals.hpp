// Finds the volumes that a call to a daemon has removed. The daemon's event does not say who has
// removed a volume, and only a removal through the herd is an order to remove its standbys. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace dockherd::engine_api {

bool may_remove_volumes(std::string_view method, std::string_view target);

/// `status` and `body` are the daemon's answer.
std::vector<std::string> volumes_removed_by(std::string_view method, std::string_view target,
                                            int status, std::string_view body);

}  // namespace dockherd::engine_api
