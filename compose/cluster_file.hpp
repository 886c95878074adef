// The Compose file of a cluster. It has fewer keys than a project's, and the client sends it to the
// herd as it was written.
#pragma once

#include <vector>

#include "base/json_reader.hpp"
#include "compose/project_files.hpp"

namespace dockherd::compose {

/// For the client: reads the first of the files, with its variables and env files. Values stay
/// text.
Result<json> read_cluster_file(const ProjectFiles& files, const FileReader& read,
                               std::set<std::string>& unset);

/// The keys that clusters do not support, such as "services.web.build". Pure.
std::vector<std::string> keys_beyond_a_cluster(const json& file);

/// As in_long_form(), but a command keeps characters such as ";" and ">". Pure.
Result<json> cluster_in_long_form(json file);

}  // namespace dockherd::compose
