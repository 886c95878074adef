// Routes the actions about jobs and clusters, and the steps that agents ask of each other for them.
#pragma once

#include "agent/controllers/clusters/cluster_actions.hpp"
#include "agent/controllers/clusters/cluster_host.hpp"
#include "agent/controllers/clusters/member_replacer.hpp"
#include "agent/controllers/jobs/job_actions.hpp"
#include "agent/controllers/jobs/task_host.hpp"
#include "agent/runtime/replace/unused_volumes.hpp"

namespace dockherd::agent {

class WorkloadService {
 public:
  WorkloadService(Herd& herd, Store& store, const Daemons& daemons, const HelperContainers& helpers,
                  JobBook& book, JobActions& jobs, TaskHost& task_host, ClusterActions& clusters,
                  ClusterHost& cluster_host, MemberReplacer& replacer);

  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

  /// The images that schedules and jobs will need.
  std::vector<std::string> images_needed();
  std::vector<WorkloadData> data_here();

 private:
  asio::awaitable<Result<json>> take_step(std::string step, json body);
  asio::awaitable<Result<json>> take_step_on_body(std::string step, json body);
  asio::awaitable<std::set<std::string>> warnings_about_owners(bool is_job, std::string name);
  bool forget(const std::string& host);

  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  const HelperContainers& helpers_;
  JobBook& book_;
  JobActions& jobs_;
  TaskHost& task_host_;
  ClusterActions& clusters_;
  ClusterHost& cluster_host_;
  MemberReplacer& replacer_;
};

}  // namespace dockherd::agent
