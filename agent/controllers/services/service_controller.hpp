// The leader's work on services: plans each one when anything about it has changed, and writes the
// plan into its record. The hosts carry it out (task_runner).
#pragma once

#include <map>
#include <memory>
#include <string>

#include "agent/controllers/leader.hpp"
#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/controllers/services/task_scheduler.hpp"
#include "agent/controllers/services/task_table.hpp"
#include "agent/runtime/volume_book.hpp"

namespace dockherd::agent {

class ServiceController {
 public:
  ServiceController(Herd& herd, Store& store, Leader& leader, ControlLoop& loop, ServiceBook& book,
                    SwarmHosts& hosts, TaskTable& tasks, VolumeBook& volumes);

  /// By name, the host on which the first task of each service runs, or would be placed.
  std::map<std::string, std::string> preview_hosts(std::vector<Service> services);

 private:
  using FileVersions = std::map<std::string, std::int64_t>;

  std::optional<Duration> reconcile();
  FileVersions file_versions() const;
  TaskLedger ledger() const;
  /// Returns whether any has changed.
  bool read_primaries();
  void plan(const ServiceBook::Entry& entry, TaskLedger& ledger);
  asio::awaitable<Result<void>> write(Store::Version from, std::string name, json body);

  Herd& herd_;
  Store& store_;
  Leader& leader_;
  ControlLoop& loop_;
  ServiceBook& book_;
  SwarmHosts& hosts_;
  TaskTable& tasks_;
  const VolumeBook& volumes_;
  // What the last plans were made for.
  ServiceHosts known_hosts_;
  FileVersions known_files_;
  std::map<std::string, TaskLedger::Primary> primaries_;
  std::map<std::string, TimePoint> planned_until_;  // By name; a service that is missing is due.
  /// By name, the services whose last plan has looked at that one.
  std::map<std::string, std::set<std::string>> dependents_;
  std::map<std::string, std::shared_ptr<const Service>> being_written_;
};

}  // namespace dockherd::agent
