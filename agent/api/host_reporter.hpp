// Makes this host's report, and keeps those of the others. A host sends its report to the leader of
// the problems only when it has changed.
#pragma once

#include "agent/api/host_service.hpp"
#include "agent/controllers/traffic/address_hook.hpp"
#include "agent/controllers/traffic/connection_resetter.hpp"
#include "agent/problems/container_problems.hpp"
#include "agent/problems/host_problems.hpp"
#include "agent/problems/problem_book.hpp"
#include "agent/problems/program_watcher.hpp"

namespace dockherd::agent {

inline constexpr const char* host_report_step = "host-report";

class HostReporter {
 public:
  HostReporter(Herd& herd, const HostService& hosts, const ProblemBook& book,
               MachineWatcher& machine, ContainerProblems& containers, ControlLoop& loop,
               const trust::HerdKeys& keys, const AddressHook& address_hook,
               const ConnectionResetter& connections, const ProgramWatcher& programs);

  /// For an agent that asks. It includes the members that change all the time.
  HostHealth answer_request();
  /// Those of all hosts that are here. One that has not reported yet is not settled.
  const HealthByHost& reports();

  struct Answers {
    std::map<std::string, ClockOffset> clocks;
    std::map<std::string, std::string> errors;  ///< By host.
  };
  /// Asks every agent for its report now.
  asio::awaitable<Answers> refresh();

 private:
  HostHealth own_report();
  void add_problems_of_followers(HostHealth& report) const;
  Duration send_if_changed();
  Result<void> take(const NodeId& from, const json& report);
  asio::awaitable<void> ask(NodeId node, std::shared_ptr<Answers> answers);

  Herd& herd_;
  const HostService& hosts_;
  const ProblemBook& book_;
  MachineWatcher& machine_;
  ContainerProblems& containers_;
  const trust::HerdKeys& keys_;
  const AddressHook& address_hook_;
  const ConnectionResetter& connections_;
  const ProgramWatcher& programs_;
  HealthByHost reports_;
  std::optional<NodeId> sent_to_;
  std::string sent_;
};

}  // namespace dockherd::agent
