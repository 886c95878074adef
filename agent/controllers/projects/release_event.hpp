// What the timeline says of a release. Pure.
#pragma once

#include "agent/controllers/projects/project.hpp"
#include "model/history.hpp"

namespace dockherd::agent {

/// The event of its reaching its present state.
model::TimelineEvent release_event(const Project& project, const model::ReleaseStatus& release);

}  // namespace dockherd::agent
