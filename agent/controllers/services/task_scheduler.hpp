// Chooses the host of a task. The host then checks limits, ports and volumes itself, and may reject
// the task. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/controllers/services/service_host.hpp"
#include "agent/controllers/services/task_needs.hpp"
#include "model/service_settings.hpp"

namespace dockherd::agent {

/// What the tasks of all services take of the hosts.
struct TaskLedger {
  struct OfHost {
    Resources reserved;  ///< Its `containers` are all that the host has or is about to get.
    std::map<std::string, std::int64_t> ports;
  };

  /// `amount` is 1, or -1 to take it back.
  void count(const Service& service, const ServiceTask& task, const TaskNeeds& needs,
             std::int64_t amount);
  void count_all(const Service& service);

  std::map<std::string, OfHost> hosts;
  std::map<std::string, std::map<std::string, std::int64_t>> volumes;  ///< Users by name and host.
  std::map<std::string, std::string> homes;  ///< Service::homes of all services.

  /// Where a volume with a standby is. That overrules all of the above.
  struct Primary {
    std::string host;
    std::set<std::string> former;  ///< The hosts that it has failed over from.

    bool operator==(const Primary&) const = default;
  };
  std::map<std::string, Primary> primaries;  ///< By volume.
};

/// Why the service's constraints or platforms exclude the host; empty: they do not.
std::string why_excluded(const model::ServiceSettings& settings, const ServiceHost& host);

/// For one service, whose tasks are in the ledger already. Borrows its arguments.
class TaskScheduler {
 public:
  TaskScheduler(const Service& service, const model::ServiceSettings& settings,
                const ServiceHosts& hosts, TaskLedger& ledger);

  /// With `only_on`, one of those. An error says why no host fits.
  Result<std::string> choose(const ServiceTask& task, const std::vector<std::string>& only_on);
  /// See TaskLedger::count().
  void count(const ServiceTask& task, std::int64_t amount);
  /// A task that is being replaced still takes room, but does not count for spreading.
  void set_replaced(const ServiceTask& task, bool is_replaced);

  const TaskNeeds& needs(const ServiceTask& task);
  bool has_data(const ServiceTask& task) { return !needs(task).volumes.empty(); }
  /// The host that had its volumes last; empty when none is known.
  std::string home_of(const ServiceTask& task);
  /// Whether its volumes have failed over to another host.
  bool has_lost_its_data(const ServiceTask& task);

 private:
  using Hosts = std::vector<const ServiceHost*>;

  std::string why_not(const ServiceTask& task, const ServiceHost& host);
  const TaskLedger::Primary* primary_of(const ServiceTask& task);
  std::string host_of_data(const ServiceTask& task);
  std::vector<std::string> leave_out_full(const ServiceTask& task, Hosts& hosts) const;
  void keep_least_used(Hosts& hosts, const std::string& key) const;

  const Service& service_;
  const model::ServiceSettings& settings_;
  const ServiceHosts& hosts_;
  TaskLedger& ledger_;
  std::map<std::string, TaskNeeds> needs_;         // By revision.
  std::map<std::string, std::string> exclusions_;  // By host.
  std::map<std::string, std::int64_t> tasks_on_, replaced_on_;
  std::set<std::int64_t> replaced_;
};

}  // namespace dockherd::agent
