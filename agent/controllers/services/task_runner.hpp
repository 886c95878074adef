// Each host's work on services: keeps the tasks that the records assign to it running, removes all
// others, and reports on them.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "agent/controllers/drain/host_switch.hpp"
#include "agent/controllers/services/task_operations.hpp"
#include "agent/controllers/services/task_table.hpp"
#include "agent/controllers/services/volume_rivals.hpp"
#include "agent/runtime/replace/mover.hpp"

namespace dockherd::agent {

class TaskRunner {
 public:
  /// Why a task must not start now; empty if it may.
  using StartGate = std::function<std::string(const Service&, const ServiceTask&)>;

  TaskRunner(Herd& herd, Store& store, ControlLoop& loop, ServiceBook& book, TaskTable& table,
             TaskOperations& operations, TaskSecrets& secrets, const Mover& mover,
             const HostSwitch& host_switch, const VolumeBook& volumes, StartGate gate);

 private:
  struct Running {
    TaskMemory memory;
    std::string container;  // The last that it had; a move is known by it.
    bool is_busy = false;   // A step is being carried out.
    TimePoint next_probe{};
  };
  /// What one run of the controller collects.
  struct Round {
    std::map<std::string, const TaskContainer*> containers;  // By task.
    TaskTable::Reports reports;
    std::set<std::string> with_files;
    VolumeRivals rivals;
    std::optional<Duration> again;

    void run_again(Duration delay) { again = std::min(again.value_or(delay), delay); }
  };

  void note_signal(const docker_client::DockerEvent& event);
  std::optional<Duration> reconcile();
  void tend(const ServiceBook::Entry& entry, const ServiceTask& task, Round& round);
  void probe_if_due(const std::shared_ptr<Running>& running, const TaskContainer& container,
                    Round& round);
  asio::awaitable<Result<void>> probe(std::shared_ptr<Running> running, TaskContainer container);
  std::string wait_for_volume(const Service& service, const TaskSight& sight) const;
  std::string other_host_with(const std::string& name) const;
  bool is_surplus(const TaskContainer& container, Round& round);
  void begin(const std::shared_ptr<Running>& running, TaskOrder order);
  asio::awaitable<Result<void>> take_step(std::shared_ptr<Running> running, TaskOrder order);

  Herd& herd_;
  Store& store_;
  ControlLoop& loop_;
  ServiceBook& book_;
  TaskTable& table_;
  TaskOperations& operations_;
  TaskSecrets& secrets_;
  const Mover& mover_;
  const HostSwitch& host_switch_;
  const VolumeBook& volumes_;
  StartGate gate_;
  ControlLoop::Controller& controller_;
  std::map<std::string, TaskContainer> containers_;        // By id.
  std::map<std::string, std::shared_ptr<Running>> tasks_;  // By id.
  std::map<std::pair<TaskStep, std::string>, std::size_t> under_way_;
  std::map<std::string, TimePoint> ahead_since_;  // Containers that their record does not know yet.
  bool has_reported_ = false;
};

}  // namespace dockherd::agent
