// The calls that take the text of a Compose file: POST /swarm/plan and POST /swarm/deploy.
#pragma once

#include "agent/controllers/projects/pasted_project.hpp"
#include "agent/runtime/image_puller.hpp"
#include "agent/swarm/release_starter.hpp"

namespace dockherd::agent {

class ComposeFileCalls {
 public:
  ComposeFileCalls(Herd& herd, const Daemons& daemons, ImagePuller& puller, ProjectBook& book,
                   ReleaseStarter& starter)
      : herd_(herd), daemons_(daemons), puller_(puller), book_(book), starter_(starter) {}

  /// Describes the calls that would deploy the file.
  asio::awaitable<Result<SwarmAnswer>> plan(SwarmCall call);
  /// Pulls missing images, creates networks, and starts the release.
  asio::awaitable<Result<SwarmAnswer>> deploy(SwarmCall call);

 private:
  struct Translation {
    Project project;
    PastedRelease release;
  };

  Result<Translation> translate(const json& request, const trust::Principal& caller) const;
  asio::awaitable<Result<Translation>> survey(json& request, const trust::Principal& caller);
  asio::awaitable<Result<void>> prepare(const PastedRelease& release,
                                        const trust::Principal& caller);

  Herd& herd_;
  const Daemons& daemons_;
  ImagePuller& puller_;
  ProjectBook& book_;
  ReleaseStarter& starter_;
};

}  // namespace dockherd::agent
