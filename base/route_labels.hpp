// The labels that connect HTTP routes with secrets and configs. Pure.
#pragma once

namespace dockherd {

/// On a container or a service: the secret with the users of its routes.
inline constexpr const char* auth_label = "dockherd.http.auth";
/// On a config: the routes that show it as their maintenance page.
inline constexpr const char* maintenance_label = "dockherd.http.maintenance";

}  // namespace dockherd
