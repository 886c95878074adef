#include "compose/translation/compose_deploy.hpp"

#include <algorithm>
#include <cmath>

#include "base/split.hpp"
#include "base/text.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::compose {

namespace {

/// Nearer to what a daemon does than Swarm mode's 5 s.
constexpr std::int64_t restart_delay_nanoseconds = 1'000'000'000;

void draft_mode(ServiceDraft& draft) {
  const std::int64_t replicas = replicas_in(draft.service());
  json& mode = draft.spec["Mode"];
  if (draft.is_global()) {
    mode[draft.is_job() ? "GlobalJob" : "Global"] = json::object();
  } else if (draft.is_job()) {
    mode["ReplicatedJob"] = {{"MaxConcurrent", replicas}, {"TotalCompletions", replicas}};
  } else {
    mode["Replicated"] = {{"Replicas", replicas}};
  }
}

bool is_awaited_to_complete(const ServiceDraft& draft) {
  return std::ranges::any_of(draft.model["services"], [&draft](const json& other) {
    return text_at(other, {"depends_on", draft.key, "condition"}) ==
           "service_completed_successfully";
  });
}

/// Without `restart`, Compose would leave it stopped. Here a server comes back in any case, and any
/// other program when it has failed.
std::string usual_restart_condition(const ServiceDraft& draft) {
  const json& service = draft.service();
  if (is_awaited_to_complete(draft)) return "none";
  const json& check = member_at(service, {"healthcheck"});
  const bool is_checked = !check.empty() && member_at(check, {"disable"}) != true &&
                          member_at(check, {"test"}) != json::array({"NONE"});
  const bool is_server = service.contains("ports") || service.contains("expose") || is_checked ||
                         !has_one_container(service);
  return is_server && !draft.is_job() ? "any" : "on-failure";
}

Result<void> draft_restart_policy(ServiceDraft& draft) {
  const std::string restart = find_text(draft.service(), "restart");
  const auto [word, attempts] = halves_of(restart, ':', "0");
  json& policy = draft.task()["RestartPolicy"] = {{"Delay", restart_delay_nanoseconds}};
  if (restart.empty()) {
    policy["Condition"] = usual_restart_condition(draft);
  } else if (restart == "always" || restart == "unless-stopped") {
    policy["Condition"] = "any";
  } else if (restart == "no" || restart == "false") {
    policy["Condition"] = "none";
  } else if (word == "on-failure" && digits_of(attempts) >= 0) {
    policy.update({{"Condition", word}, {"MaxAttempts", digits_of(attempts)}});
  } else {
    return draft.refusal("restart", " must be no, always, unless-stopped or on-failure, got " +
                                        quote_json(shortened(restart, 40)));
  }
  const json& given = member_at(draft.service(), {"deploy", "restart_policy"});
  copy_keys(given, policy, {{"condition", "Condition"}, {"max_attempts", "MaxAttempts"}});
  if (find_text(given, "condition") == "on-failure") policy.emplace("MaxAttempts", 0);
  copy_times(given, policy, {{"delay", "Delay"}, {"window", "Window"}});
  if (policy["Condition"] == "always" || policy["Condition"] == "unless-stopped")
    policy["Condition"] = "any";
  if (policy["Condition"] == "no") policy["Condition"] = "none";
  return {};
}

void draft_updates(ServiceDraft& draft) {
  if (draft.is_job()) return;
  for (const auto& [composes, swarms] :
       ComposeKeys{{"update_config", "UpdateConfig"}, {"rollback_config", "RollbackConfig"}}) {
    const json& given = member_at(draft.service(), {"deploy", composes});
    json& config = draft.spec[swarms] = {{"Parallelism", 1}};
    copy_keys(given, config,
              {{"parallelism", "Parallelism"},
               {"failure_action", "FailureAction"},
               {"max_failure_ratio", "MaxFailureRatio"},
               {"order", "Order"}});
    copy_times(given, config, {{"delay", "Delay"}, {"monitor", "Monitor"}});
  }
  // A rollback of a migration would run the old one again, and let its dependents go ahead.
  draft.spec["UpdateConfig"].emplace("FailureAction",
                                     is_awaited_to_complete(draft) ? "pause" : "rollback");
}

void copy_amounts(const json& from, json& to, const char* memory_key) {
  if (const json& cpus = member_at(from, {"cpus"}); cpus.is_number() && cpus > 0)
    to["NanoCPUs"] = std::llround(cpus.get<double>() * 1e9);
  if (amount_at(from, {memory_key}) > 0) to["MemoryBytes"] = from[memory_key];
}

void draft_resources(ServiceDraft& draft) {
  const json &service = draft.service(), &given = member_at(service, {"deploy", "resources"});
  json& resources = draft.task()["Resources"];
  json& limits = resources["Limits"] = draft.facts.default_limits;
  copy_amounts(service, limits, "mem_limit");
  copy_amounts(member_at(given, {"limits"}), limits, "memory");
  copy_keys(service, limits, {{"pids_limit", "Pids"}});
  copy_keys(member_at(given, {"limits"}), limits, {{"pids", "Pids"}});
  copy_amounts(member_at(given, {"reservations"}), resources["Reservations"], "memory");
  copy_keys(member_at(given, {"reservations"}), resources["Reservations"],
            {{"generic_resources", "GenericResources"}});
  copy_keys(service, resources, {{"mem_swappiness", "MemorySwappiness"}});

  json& config = draft.extension["HostConfig"];
  copy_keys(service, config,
            {{"mem_reservation", "MemoryReservation"},
             {"memswap_limit", "MemorySwap"},
             {"oom_kill_disable", "OomKillDisable"},
             {"cpu_shares", "CpuShares"},
             {"cpu_period", "CpuPeriod"},
             {"cpu_quota", "CpuQuota"},
             {"cpuset", "CpusetCpus"},
             {"cpu_rt_period", "CpuRealtimePeriod"},
             {"cpu_rt_runtime", "CpuRealtimeRuntime"}});
  const json& block_io = member_at(service, {"blkio_config"});
  copy_keys(block_io, config, {{"weight", "BlkioWeight"}});
  for (const auto& [composes, dockers] :
       ComposeKeys{{"weight_device", "BlkioWeightDevice"},
                   {"device_read_bps", "BlkioDeviceReadBps"},
                   {"device_read_iops", "BlkioDeviceReadIOps"},
                   {"device_write_bps", "BlkioDeviceWriteBps"},
                   {"device_write_iops", "BlkioDeviceWriteIOps"}}) {
    for (const json& device : member_at(block_io, {composes}))
      copy_keys(device, config[dockers].emplace_back(json::object()),
                {{"path", "Path"}, {"weight", "Weight"}, {"rate", "Rate"}});
  }
}

void draft_placement(ServiceDraft& draft) {
  const json& given = member_at(draft.service(), {"deploy", "placement"});
  json& placement = draft.task()["Placement"];
  copy_keys(given, placement,
            {{"constraints", "Constraints"}, {"max_replicas_per_node", "MaxReplicas"}});
  for (const json& preference : member_at(given, {"preferences"}))
    placement["Preferences"].push_back(
        {{"Spread", {{"SpreadDescriptor", find_text(preference, "spread")}}}});
  const std::string platform = find_text(draft.service(), "platform");
  if (const auto parts = split_at(platform, "/"); parts.size() > 1)
    placement["Platforms"].push_back({{"OS", parts[0]}, {"Architecture", parts[1]}});
}

void draft_start_order(ServiceDraft& draft) {
  std::vector<std::string> needs;
  for (const auto& [other, need] : member_at(draft.service(), {"depends_on"}).items()) {
    if (!draft.model["services"].contains(other)) continue;
    // One that is not required may never get as far as its condition.
    if (member_at(need, {"required"}) != false)
      needs.push_back(draft.names.of(other) + ":" + find_text(need, "condition"));
  }
  if (!needs.empty()) draft.spec["Labels"][model::depends_on_extension] = join(needs, ",");
}

}  // namespace

Result<void> draft_deploy(ServiceDraft& draft) {
  draft_mode(draft);
  draft_updates(draft);
  draft_resources(draft);
  draft_placement(draft);
  draft_start_order(draft);
  return draft_restart_policy(draft);
}

}  // namespace dockherd::compose
