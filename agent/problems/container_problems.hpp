// The problems of this host's containers: what controllers have reported, crash loops, and kills
// for lack of memory. It also notes which containers publish a database's port.
#pragma once

#include "agent/controllers/services/service_book.hpp"
#include "agent/problems/crash_counter.hpp"
#include "agent/problems/problem_ledger.hpp"

namespace dockherd::agent {

class ContainerProblems {
 public:
  ContainerProblems(Herd& herd, const ServiceBook& services);

  /// Takes over the problems whose events came before this agent's start.
  void resume(const ProblemLedger& ledger);
  std::vector<Problem> find();
  /// See HostHealth.
  std::vector<json> databases() const;

 private:
  struct MemoryKill {
    Problem problem;
    TimePoint time;
    std::string service;  // Empty for a plain container.
  };

  const Service* service_named(const std::string& label, const std::string& owner) const;
  /// Sets host, subject and project, and returns "NAME on HOST". The subject for a task is its
  /// service, so that all replicas and their successors share one problem.
  std::string assign(Problem& problem, const std::string& container_name,
                     const std::string& service_label) const;
  Problem problem_of_loop(const CrashLoop& loop) const;
  void note_event(const docker_client::DockerEvent& event);
  void note_listed(const docker_client::ContainerSummary& container);

  Herd& herd_;
  const ServiceBook& services_;
  std::map<std::string, MemoryKill> kills_;  // By subject.
  CrashCounter crashes_;
  std::set<std::string> resumed_problems_, crashed_containers_;  // Their ids.
  std::map<std::string, std::string> service_labels_;            // By id.
  std::map<std::string, json> databases_;                        // By id.
};

}  // namespace dockherd::agent
