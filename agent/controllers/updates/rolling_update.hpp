// A rolling update, and its next step. Pure.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "agent/actions/actions.hpp"

namespace dockherd::agent {

struct RollingUpdate {
  std::string id;
  MoveAction request;
  /// One for each container, as in list-moves. Its state is "waiting" until its dry run, then
  /// "planned" until its turn. Then it is the state that its host reports, or "skipped".
  std::vector<json> rows;
  std::set<std::string> failed_images;
  bool is_cancelled = false;
};

struct UpdateStep {
  enum class Kind { dry_run, update, skip };

  Kind kind;
  std::size_t row;

  bool operator==(const UpdateStep&) const = default;
};

/// All dry runs come first, so that clients see what is planned. An image that has failed once is
/// given to no further container. Nothing when no step is left.
std::optional<UpdateStep> plan_update_step(const RollingUpdate& update);

}  // namespace dockherd::agent
