// Reads a Compose file as JSON, with all that needs this machine: variables, .env and env_file. All
// values stay text.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "base/json_reader.hpp"
#include "cli/work/compose_variables.hpp"

namespace dockherd::cli {

Result<json> read_compose_file(const std::filesystem::path& file, Variables environment,
                               std::set<std::string>& unset);

}  // namespace dockherd::cli
