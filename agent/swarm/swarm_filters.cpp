#include "agent/swarm/swarm_filters.hpp"

#include <algorithm>

#include "base/split.hpp"
#include "base/text.hpp"
#include "engine_api/herd/list_query.hpp"

namespace dockherd::agent {

Result<SwarmFilters> SwarmFilters::read(const engine_api::Query& query,
                                        const std::vector<std::string_view>& known) {
  auto read = engine_api::read_filters(engine_api::query_value(query, "filters").value_or(""));
  if (!read) return read.error();
  for (const auto& [key, values] : read->items()) {
    if (!std::ranges::contains(known, key))
      return Error(errc::bad_request, "invalid filter '" + shortened(key, 60) + "'");
  }
  SwarmFilters filters;
  filters.filters_ = *std::move(read);
  return filters;
}

std::vector<std::string> SwarmFilters::values(const char* key) const {
  std::vector<std::string> all;
  if (!has(key)) return all;
  for (const auto& [value, is_on] : filters_[key].items()) all.push_back(value);
  return all;
}

bool SwarmFilters::equals(const char* key, std::string_view text) const {
  return !has(key) || filters_[key].empty() || filters_[key].contains(std::string(text));
}

bool SwarmFilters::begins(const char* key, std::string_view text) const {
  const std::vector<std::string> wanted = values(key);
  return wanted.empty() || std::ranges::any_of(wanted, [text](const std::string& each) {
           return text.starts_with(each);
         });
}

bool SwarmFilters::has_labels(const char* key,
                              const std::map<std::string, std::string>& labels) const {
  return std::ranges::all_of(values(key), [&labels](const std::string& wanted) {
    const auto [name, value] = halves_of(wanted, '=');
    const auto found = labels.find(std::string(name));
    return found != labels.end() && (value.empty() || found->second == value);
  });
}

}  // namespace dockherd::agent
