// Which fields the actions of jobs and clusters have.
#include <algorithm>

#include "agent/actions/action_decoders.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

struct WorkFields {
  std::string_view operation;
  bool changes;
  std::string_view names;
};

constexpr WorkFields work_fields[] = {
    {"run-job", true,
     "name image cmd env labels volumes memory cpus gpus network host workdir cluster array "
     "parallel retries time priority after results log_size lost schedule"},
    {"list-jobs", false, ""},
    {"inspect-job", false, "name"},
    {"job-logs", false, "name task tail"},
    {"job-files", true, "name"},
    {"cancel-job", true, "name"},
    {"retry-job", true, "name all"},
    {"delete-job", true, "name"},
    {"create-cluster", true,
     "name nodes image cmd env labels volumes memory cpus gpus host share workspace "
     "workspace_image idle expire"},
    {"up", true, "name body start"},
    {"cluster-files", true, "name"},
    {"list-clusters", false, "name"},
    {"scale-cluster", true, "name nodes service"},
    {"start-cluster", true, "name"},
    {"stop-cluster", true, "name"},
    {"extend-cluster", true, "name expire"},
    {"open-cluster", true, "name"},
    {"save-node", true, "name node image"},
    {"delete-cluster", true, "name"},
    {"deploy", true, "name file dry_run strict yes wait"},
    {"rollback", true, "name release yes wait"},
    {"list-releases", false, "name"},
    {"list-routes", false, "maintenance"},
    {"renew-certificate", true, "name"},
    {"set-acme-credentials", true, "variables"},
    {"list-volumes", false, "name sizes sizes_age"},
    {"label-volume", true, "name labels"},
    {"failover", true, "name from to force lossless dry_run"},
    {"backup-volume", true, "name secret"},
    {"list-snapshots", false, "name secret"},
    {"restore-volume", true, "name snapshot to as secret dry_run"},
    {"wait-volume", false, "host operation"},
    {"list-problems", false, "check resolved"},
    {"list-logs", false, "name service since"},
    {"list-usage", false, "name service hostname since"},
    {"list-timeline", false, "name kind since tail"},
    {"list-channels", false, ""},
    {"add-channel", true, "name url type to from"},
    {"test-channel", true, "name"},
    {"remove-channel", true, "name"},
    {"list-settings", false, ""},
    {"change-settings", true, "changes"},
    {"work", true, "step body"},
};

}  // namespace

Action decode_work(const JsonReader& request, std::string_view operation) {
  const WorkFields& known = *std::ranges::find_if(
      work_fields, [operation](const auto& each) { return each.operation == operation; });
  WorkloadAction action;
  action.operation = operation;
  action.changes = known.changes;
  std::vector<std::string_view> names = split_at(known.names, " ");
  for (const std::string_view name : names) {
    if (const json* value = request.any(name)) action.fields[std::string(name)] = *value;
  }
  names.insert(names.begin(), "action");
  request.only(names);
  return action;
}

}  // namespace dockherd::agent
