// What `dockherd doctor` has to say about this host's store. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/json_structs.hpp"

namespace dockherd::agent {

struct StoreHealth {
  bool has_records_in_labels = false;
  std::string write_failure;
  std::string former_name;  ///< One of this host's, to which records still refer.
  std::vector<std::string> damaged_files, conflict_files;
  std::set<std::string> awaited_hosts;  ///< Some record cannot be changed without them.
};

struct StoreFinding {
  std::string text, advice;
  std::vector<std::string> commands = {};
  bool is_problem = true;  ///< Otherwise it is a warning.
};
DOCKHERD_JSON_STRUCT(StoreFinding, text, advice, commands, is_problem)

/// Each text continues a sentence that starts with the host's name.
std::vector<StoreFinding> findings_of(const StoreHealth& health);

}  // namespace dockherd::agent
