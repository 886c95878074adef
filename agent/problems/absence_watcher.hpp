// Which hosts the herd is waiting for. A host stays absent until it returns, is forgotten or is
// removed from the herd's list of hosts.
#pragma once

#include "agent/controllers/services/service_book.hpp"
#include "agent/problems/host_problems.hpp"
#include "agent/problems/problem_book.hpp"

namespace dockherd::agent {

class AbsenceWatcher {
 public:
  AbsenceWatcher(Herd& herd, const Store& store, ServiceBook& services, const ProblemBook& book);

  AbsentHosts absent_hosts() const;

 private:
  Herd& herd_;
  const Store& store_;
  ServiceBook& services_;
  const ProblemBook& book_;
  AbsentHosts departed_;
  std::map<std::string, TimePoint> recent_departures_;
  std::set<std::string> forgotten_;
};

}  // namespace dockherd::agent
