// What services need to know of their project's record. Pure.
#pragma once

#include "agent/store/record.hpp"
#include "model/project_status.hpp"

namespace dockherd::agent {

inline const std::string projects_prefix = "project/";

/// Reads only the state of the last release.
inline bool has_release_in_progress(const Record& record) {
  const json& releases = member_at(record.body, {"releases"});
  model::ReleaseStatus last;
  if (!releases.empty()) member_at(releases.back(), {"status", "state"}).get_to(last.state);
  return !releases.empty() && last.is_in_progress();
}

}  // namespace dockherd::agent
