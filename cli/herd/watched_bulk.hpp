// Runs an action that takes long: shows its progress, and Ctrl-C ends the waiting.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// What a bulk request is expected to do, and which of Docker's events show its progress.
struct BulkWatch {
  std::string done_word;                     ///< "created"
  std::map<std::string, std::size_t> asked;  ///< By host; empty: no progress is shown.
  std::string event;                         ///< "start"
  std::string label;                         ///< Containers with this label are counted;
  std::set<std::string> ids;                 ///< without a label, those with these ids.
};

/// The answer to `request`, as HerdClient::action() returns it. Ctrl-C ends the waiting with
/// errc::canceled and a message that says how many are done; the herd finishes the rest.
Result<json> run_watched(HerdClient& herd, const json& request, const BulkWatch& watch);

}  // namespace dockherd::cli
