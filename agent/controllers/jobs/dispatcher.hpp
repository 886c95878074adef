// The leader's side of the rounds. An attempt is in the record before its host hears of it, and its
// outcome before its container is removed: so none runs twice, and none is forgotten.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/controllers/jobs/job_book.hpp"
#include "agent/controllers/jobs/queue.hpp"
#include "agent/controllers/leader.hpp"

namespace dockherd::agent {

class Dispatcher {
 public:
  Dispatcher(Herd& herd, Store& store, Leader& leader, ControlLoop& loop, JobBook& book);

 private:
  struct Host {
    JobOrders orders;
    std::optional<HostReport> report;
    TimePoint next_round{};
    bool is_asked = false;
  };

  void reconcile();
  void look(const std::map<std::string, JobBook::Entry>& jobs);
  void task_ended(const std::string& host);
  JobProgress with_outcomes(const Job& job);
  std::string hold_on(const Job& job, JobProgress& progress,
                      const std::map<std::string, JobBook::Entry>& jobs) const;
  void begin_rounds(const std::vector<std::shared_ptr<const Job>>& jobs);
  asio::awaitable<void> round(NodeId node, std::string name, std::shared_ptr<Host> host);
  asio::awaitable<Result<void>> write(QueuedJob next);

  Herd& herd_;
  Store& store_;
  Leader& leader_;
  ControlLoop& loop_;
  JobBook& book_;
  ControlLoop::Controller& controller_;
  std::map<std::string, std::shared_ptr<Host>> hosts_;
  std::map<std::string, TimePoint> heard_;            // By host.
  std::map<std::string, JobProgress> being_written_;  // By the job's id.
};

}  // namespace dockherd::agent
