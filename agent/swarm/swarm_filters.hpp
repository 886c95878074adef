// The filters of Swarm mode's lists. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::agent {

/// Each check passes when its filter is not given.
class SwarmFilters {
 public:
  /// Fails for a filter that is not one of `known`.
  static Result<SwarmFilters> read(const engine_api::Query& query,
                                   const std::vector<std::string_view>& known);

  bool has(const char* key) const { return filters_.contains(key); }
  std::vector<std::string> values(const char* key) const;
  /// Whether any value of the filter is the text, or its beginning.
  bool equals(const char* key, std::string_view text) const;
  bool begins(const char* key, std::string_view text) const;
  /// Whether the labels have all values, which are "KEY" or "KEY=VALUE".
  bool has_labels(const char* key, const std::map<std::string, std::string>& labels) const;
  /// The filters id, name and label, which all lists have.
  bool shows(std::string_view id, std::string_view name,
             const std::map<std::string, std::string>& labels) const {
    return begins("id", id) && begins("name", name) && has_labels("label", labels);
  }

 private:
  json filters_;
};

}  // namespace dockherd::agent
