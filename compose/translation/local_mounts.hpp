// What becomes of a file or a folder that is mounted from beside the Compose file. Pure.
//
// What is only read travels with the tasks as configs, so they run anywhere. What is written to is
// data: it becomes a volume, which begins with the local files.
#pragma once

#include "compose/translation/project_facts.hpp"
#include "compose/translation/project_names.hpp"

namespace dockherd::compose {

struct LocalMount {
  model::BundledFiles files;   ///< Without those of other data that is inside of it.
  std::string shown;           ///< "./html".
  std::string volume = {};     ///< Empty: it travels.
  std::string file_name = {};  ///< For a single file in a volume: what it is called there.

  /// Whether it hides what the image has at its place, as a bind mount does.
  bool has_contents() const { return files.size() > 1 || !file_name.empty(); }
};

using LocalMounts = std::map<std::string, LocalMount>;  ///< By source.

/// The sources of the model's local mounts.
std::set<std::string> local_sources_in(const json& model);

Result<LocalMounts> plan_local_mounts(const json& model, const ProjectFacts& facts,
                                      const ProjectNames& names, std::set<std::string>& remarks);

/// What the files need of a host's memory.
std::size_t bytes_in_memory(const model::BundledFiles& files);

}  // namespace dockherd::compose
