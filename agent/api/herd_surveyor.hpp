// Gathers what the rules in agent/problems need, and applies them.
#pragma once

#include "agent/api/host_reporter.hpp"
#include "agent/api/route_service.hpp"
#include "agent/api/volume_list.hpp"
#include "agent/controllers/jobs/job_book.hpp"
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/controllers/services/task_table.hpp"
#include "agent/problems/absence_watcher.hpp"

namespace dockherd::agent {

class HerdSurveyor {
 public:
  HerdSurveyor(Herd& herd, const Store& store, const Daemons& daemons, HostReporter& reporter,
               const AbsenceWatcher& absences, const ServiceBook& services, SwarmHosts& hosts,
               const TaskTable& tasks, const RouteService& routes, const VolumeBook& volumes,
               VolumeList& volume_list, JobBook& jobs)
      : herd_(herd),
        store_(store),
        daemons_(daemons),
        reporter_(reporter),
        absences_(absences),
        services_(services),
        hosts_(hosts),
        tasks_(tasks),
        routes_(routes),
        volumes_(volumes),
        volume_list_(volume_list),
        jobs_(jobs) {}

  asio::awaitable<Survey> survey(SurveyDepth depth);

 private:
  void check_known_state(const json& volumes, Survey& survey);
  void check_names(Survey& survey) const;
  asio::awaitable<std::map<std::string, std::string>> ping_daemons();
  asio::awaitable<json> find_volume_conflicts(std::vector<std::string>& unmeasured);

  Herd& herd_;
  const Store& store_;
  const Daemons& daemons_;
  HostReporter& reporter_;
  const AbsenceWatcher& absences_;
  const ServiceBook& services_;
  SwarmHosts& hosts_;
  const TaskTable& tasks_;
  const RouteService& routes_;
  const VolumeBook& volumes_;
  VolumeList& volume_list_;
  JobBook& jobs_;
};

}  // namespace dockherd::agent
