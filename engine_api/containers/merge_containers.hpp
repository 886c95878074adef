// One list of containers from those of several hosts. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "engine_api/herd/host_answer.hpp"

namespace dockherd::engine_api {

/// One host's list, newest first, as text.
struct ListOfHost {
  std::string hostname;
  std::string_view entries;  ///< A JSON list; `null` is an empty one.
};

/// Merges the lists into one, newest first. What was created at the same time is in the order of
/// the hosts. At most `limit` elements. A host whose text is no list is left out. Only the time of
/// creation is read from an element: 10,000 elements of a kilobyte take some milliseconds.
Merged merge_lists(std::span<const ListOfHost> lists, std::optional<std::size_t> limit);

}  // namespace dockherd::engine_api
