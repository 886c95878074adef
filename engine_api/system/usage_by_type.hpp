// The form that GET /system/df has from API 1.52 on. Pure.
#pragma once

#include <string>
#include <string_view>

namespace dockherd::engine_api {

/// Adds ImageUsage, ContainerUsage, VolumeUsage and BuildCacheUsage to an answer in the older form,
/// for each list that it has. Daemons of all versions give that form, and its merged lists count
/// once what several hosts have. With `is_verbose` the lists move into the new members.
std::string with_usage_by_type(std::string_view answer, bool is_verbose);

}  // namespace dockherd::engine_api
