// Which records of BuildKit's cache belong to builds that no release needs any more. Pure.
//
// BuildKit does not say which build has made a record. So the times of the herd's builds are
// compared with those of the records.
#pragma once

#include <string>
#include <vector>

#include "base/json_structs.hpp"

namespace dockherd::agent {

/// A build by `dockherd up` on this host.
struct PastBuild {
  std::string tag;
  std::int64_t began = 0, ended = 0;  ///< Milliseconds since 1970.
  bool is_removed = false;            ///< Its tag has been.
};
DOCKHERD_JSON_STRUCT(PastBuild, tag, began, ended, is_removed)

/// The ids of the records that one of the builds has created, and that a removed build has used
/// last. `records` is the member BuildCache of GET /system/df.
std::vector<std::string> unneeded_cache_records(const json& records,
                                                const std::vector<PastBuild>& builds);

}  // namespace dockherd::agent
