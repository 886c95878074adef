// The calls below /projects.
#pragma once

#include "agent/swarm/one_off_calls.hpp"
#include "agent/swarm/release_starter.hpp"

namespace dockherd::agent {

class ProjectCalls {
 public:
  ProjectCalls(Herd& herd, ProjectBook& book, ReleaseStarter& starter, OneOffCalls& one_offs)
      : herd_(herd), book_(book), starter_(starter), one_offs_(one_offs) {}

  asio::awaitable<Result<SwarmAnswer>> serve(SwarmCall call);

 private:
  asio::awaitable<Result<SwarmAnswer>> deploy(const SwarmCall& call, Project project);

  Herd& herd_;
  ProjectBook& book_;
  ReleaseStarter& starter_;
  OneOffCalls& one_offs_;
};

}  // namespace dockherd::agent
