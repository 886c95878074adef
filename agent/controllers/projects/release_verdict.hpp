// Decides whether a release, or its rollback, has succeeded or failed. Pure.
#pragma once

#include "agent/controllers/projects/observed_project.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

struct ReleaseVerdict {
  bool is_final = false;
  std::vector<model::ReleaseFailure> failures;  ///< None: it has succeeded.
  bool goes_back = false;
};

/// For a release that has been written. `timer` belongs to its current step.
ReleaseVerdict judge_release(const StoredRelease& release, const ReleaseContents& contents,
                             const ObservedServices& services, model::FailureTimer& timer,
                             Duration now);

}  // namespace dockherd::agent
