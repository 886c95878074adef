// The problems of this host's containers: what controllers have warned of, and kills for lack of
// memory. It also notes which containers publish a database's port.
#pragma once

#include "agent/controllers/services/service_book.hpp"
#include "agent/problems/survey.hpp"

namespace dockherd::agent {

class ContainerProblems {
 public:
  ContainerProblems(Herd& herd, const ServiceBook& services);

  std::vector<Problem> find();
  /// See HostHealth.
  std::vector<json> databases() const;

 private:
  struct MemoryKill {
    Problem problem;
    TimePoint time;
  };

  void note_event(const docker_client::DockerEvent& event);
  void note_listed(const docker_client::ContainerSummary& container);

  Herd& herd_;
  const ServiceBook& services_;
  std::map<std::string, MemoryKill> kills_;  // By subject.
  std::map<std::string, json> databases_;    // By id.
};

}  // namespace dockherd::agent
