// POST /projects/NAME/run: creates the service of a one-off command. The client starts its
// container.
#pragma once

#include "agent/controllers/projects/project_book.hpp"
#include "agent/swarm/service_writer.hpp"

namespace dockherd::agent {

class OneOffCalls {
 public:
  OneOffCalls(Herd& herd, const Daemons& daemons, ProjectBook& projects, ServiceWriter& services)
      : herd_(herd), daemons_(daemons), projects_(projects), services_(services) {}

  asio::awaitable<Result<SwarmAnswer>> create(SwarmCall call, Project project);

 private:
  Herd& herd_;
  const Daemons& daemons_;
  ProjectBook& projects_;
  ServiceWriter& services_;
};

}  // namespace dockherd::agent
