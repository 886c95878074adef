// A service, its leader's plans, and hosts that report what a test tells them to.
#pragma once

#include <algorithm>

#include "agent/controllers/services/service_changes.hpp"
#include "agent/controllers/services/service_plan.hpp"
#include "model/spec_validation.hpp"

namespace dockherd::agent {

class PlannedService {
 public:
  /// `patch` is merged into the specification of three replicas.
  explicit PlannedService(const char* patch = "{}") {
    for (const char* name : {"a", "b", "c"}) hosts[name].name = name;
    service.id = service.name = "web";
    change(patch);
  }

  void change(const char* patch) {
    json spec =
        service.spec.body.is_null()
            ? json::parse(R"({"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "shop:1"}},
                                      "Mode": {"Replicated": {"Replicas": 3}}})")
            : service.spec.body;
    spec.merge_patch(json::parse(patch));
    spec = model::read_service_spec(spec).value();
    TaskRevision revision;
    revision.service_id = service.id;
    revision.is_global = model::settings_of(spec).is_global;
    revision.task = model::TaskSpec(spec["TaskTemplate"]);
    revision.service_labels = labels_in(spec["Labels"]);
    revision.ports = ports_of(model::ServiceSpec(spec), {}, {}).value();
    set_spec(service, spec, revision, 1);
  }

  void plan() {
    TaskLedger ledger;
    ledger.count_all(service);
    const auto seen = [this](const ServiceTask& task) {
      const auto report = reports.find(task.id);
      const bool is_heard = report != reports.end() && hosts.at(task.host).presence == Presence::up;
      return is_heard ? SeenTask{&report->second, age} : SeenTask();
    };
    ServiceFacts facts{hosts, seen, now, 1};
    facts.is_deploying = is_deploying;
    plan_service(service, facts, ledger);
  }

  /// All tasks reach their desired state, but those that a test has marked as failed or rejected.
  void obey() {
    for (const ServiceTask& task : service.tasks) {
      if (task.host.empty()) continue;
      TaskReport& report = reports[task.id];
      if (task.is_wanted() && (report.state == "failed" || report.state == "rejected")) continue;
      report.state = json(task.desired).get<std::string>();
      report.container = report.state == "running" ? task.id : "";
    }
  }

  void settle() {
    for (int round = 0; round < 30; ++round) {
      plan();
      obey();
    }
  }

  /// The wanted tasks, sorted: "a shop:1", and "a shop:2 ready" for one that waits.
  std::vector<std::string> tasks() const {
    std::vector<std::string> all;
    for (const ServiceTask& task : service.tasks) {
      if (!task.is_wanted()) continue;
      all.push_back((task.host.empty() ? "?" : task.host) + " " +
                    service.revision_of(task).task.image +
                    (task.desired == DesiredState::ready ? " ready" : ""));
    }
    std::ranges::sort(all);
    return all;
  }

  const ServiceTask& newest() const { return service.tasks.back(); }
  TaskReport& report_newest(const char* state) {
    TaskReport& report = reports[newest().id];
    report.state = report.error = state;
    report.failures = report.state == "failed" ? 1 : 0;
    return report;
  }

  Service service;
  ServiceHosts hosts;
  std::map<std::string, TaskReport> reports;
  std::int64_t now = 1;
  bool is_deploying = false;
  Duration age = std::chrono::seconds(10);  ///< Of all reports.
};

}  // namespace dockherd::agent
