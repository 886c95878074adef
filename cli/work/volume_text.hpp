// Standbys and backups in words, by the answer to list-volumes. Pure.
#pragma once

#include <cstdint>
#include <string>
#include "base/json_reader.hpp"

namespace dockherd::cli {

/// Of a volume's row: "host2 (12s old)"; empty when it has none.
std::string standbys_text(const json& volume);
/// "3h ago", "failed"; empty when it has no schedule. `now`: seconds since 1970.
std::string backup_text(const json& volume, std::int64_t now);

}  // namespace dockherd::cli
