// The calls below /projects, and POST /swarm/plan, which turns a Compose file into such a call.
#pragma once

#include "agent/swarm/release_starter.hpp"

namespace dockherd::agent {

class ProjectCalls {
 public:
  ProjectCalls(Herd& herd, Store& store, ProjectBook& book, ReleaseStarter& starter)
      : herd_(herd), store_(store), book_(book), starter_(starter) {}

  asio::awaitable<Result<SwarmAnswer>> serve(SwarmCall call);
  asio::awaitable<Result<SwarmAnswer>> plan_file(SwarmCall call);

 private:
  Result<void> check_new_project(const SwarmCall& call) const;
  asio::awaitable<Result<SwarmAnswer>> deploy(const SwarmCall& call, Project project);

  Herd& herd_;
  Store& store_;
  ProjectBook& book_;
  ReleaseStarter& starter_;
};

}  // namespace dockherd::agent
