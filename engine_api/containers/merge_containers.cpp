#include "engine_api/containers/merge_containers.hpp"

#include <queue>

#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "engine_api/containers/container_view.hpp"

namespace dockherd::engine_api {

Merged merge_lists(std::span<const ListOfHost> lists, std::optional<std::size_t> limit) {
  struct Head {
    std::int64_t created;
    std::size_t list;
    bool operator<(const Head& other) const {  // The queue gives the greatest first.
      return created != other.created ? created < other.created : list > other.list;
    }
  };
  Merged merged;
  std::vector<std::vector<std::string_view>> entries;
  std::vector<std::size_t> next(lists.size(), 0);
  std::priority_queue<Head> heads;
  std::size_t bytes = 3;
  for (const ListOfHost& list : lists) {
    auto sliced = slice_json_array(list.entries == "null" ? "[]" : list.entries);
    if (!sliced) merged.left_out.push_back(list.hostname);
    entries.push_back(sliced ? *std::move(sliced) : std::vector<std::string_view>());
    if (entries.back().empty()) continue;
    bytes += list.entries.size();
    heads.push({created_nano_of(entries.back().front()), entries.size() - 1});
  }
  if (!limit) merged.body.reserve(bytes);
  merged.body += '[';
  for (std::size_t shown = 0; !heads.empty() && shown < limit.value_or(shown + 1); ++shown) {
    const std::size_t list = heads.top().list;
    heads.pop();
    if (shown > 0) merged.body += ',';
    merged.body += entries[list][next[list]];
    if (++next[list] < entries[list].size()) {
      heads.push({created_nano_of(entries[list][next[list]]), list});
    }
  }
  merged.body += "]\n";
  return merged;
}

}  // namespace dockherd::engine_api
