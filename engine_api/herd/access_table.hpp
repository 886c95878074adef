// Who may make which call of Docker's API: the policy on one screen. Pure.
#pragma once

#include "engine_api/herd/docker_routes.hpp"
#include "trust/principal.hpp"

namespace dockherd::engine_api {

/// Which things a caller may reach with a call.
enum class Reach {
  none,  ///< Refused.
  own,   ///< Only what is labelled as the caller's own, or what the call creates.
  all,   ///< Everything.
};

/// Admins reach everything. For others, a call that is not in the table is refused, so a new call
/// must first be added there.
Reach reach_of(trust::Role role, const DockerRoute& route);

/// Why a request is refused for its form when its caller is no admin; nothing when it is fine.
/// Daemons read some unusual spellings differently than this program does, so such requests must be
/// written plainly.
std::optional<std::string> why_not_plain(const DockerRoute& route, std::string_view content_type);

/// For POST /images/create. False for an import, which can bring in any content under any name.
bool is_plain_pull(const Query& query);

}  // namespace dockherd::engine_api
