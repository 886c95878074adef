#include "agent/controllers/projects/release_event.hpp"

#include <fmt/format.h>

#include "base/text.hpp"

namespace dockherd::agent {

model::TimelineEvent release_event(const Project& project, const model::ReleaseStatus& release) {
  using enum model::ReleaseState;
  model::TimelineEvent event;
  event.id =
      fmt::format("{}/{}/{}", project.name, release.created, static_cast<int>(release.state));
  event.kind = "release";
  event.project = project.name;
  event.owner = project.owner;
  event.text = fmt::format("release {} of {} ", release.number, project.name);
  event.is_bad = release.state == rolling_back || release.state == failed;
  if (release.state == deploying) {
    event.time = release.created;
    event.user = release.user;
    event.release = release.number;
    event.text += release.restores == 0 ? "started"
                                        : fmt::format("goes back to release {}", release.restores);
    if (!release.commit.empty()) event.text += " (commit " + release.commit + ")";
    if (!release.changes.empty()) event.text += ": " + join(release.changes, "; ");
  } else if (event.is_bad) {
    event.text += "failed";
    if (!release.failures.empty()) event.text += ": " + release.failures.back().message;
  } else {
    event.text += release.state == succeeded ? "succeeded" : "was rolled back";
  }
  return event;
}

}  // namespace dockherd::agent
