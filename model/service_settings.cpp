#include "model/service_settings.hpp"

#include <algorithm>

#include "base/project_labels.hpp"
#include "base/service_names.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::model {

namespace {

/// Longer ones would overflow when they are added to a time.
constexpr std::chrono::days longest_setting{3'650};

Duration length_at(const json& object, std::string_view member, Duration otherwise = {}) {
  if (member_at(object, {member}).is_null()) return otherwise;
  return std::min<Duration>(std::chrono::nanoseconds(amount_at(object, {member})), longest_setting);
}

UpdatePolicy update_policy_in(const json& config) {
  UpdatePolicy policy;
  if (!config.is_object()) return policy;
  policy.parallelism = amount_at(config, {"Parallelism"});
  policy.delay = length_at(config, "Delay");
  if (amount_at(config, {"Monitor"}) > 0) policy.monitor = length_at(config, "Monitor");
  policy.failure_action = find_text(config, "FailureAction");
  if (const json& ratio = member_at(config, {"MaxFailureRatio"}); ratio.is_number())
    policy.max_failure_ratio = ratio.get<double>();
  policy.order = find_text(config, "Order");
  return policy;
}

}  // namespace

ServiceSettings settings_of(const json& spec) {
  ServiceSettings settings;
  const json& mode = member_at(spec, {"Mode"});
  settings.is_global = mode.contains("Global") || mode.contains("GlobalJob");
  settings.is_job = mode.contains("ReplicatedJob") || mode.contains("GlobalJob");
  settings.replicas = amount_at(mode, {"Replicated", "Replicas"}) +
                      amount_at(mode, {"ReplicatedJob", "TotalCompletions"});
  settings.most_at_once = amount_at(mode, {"ReplicatedJob", "MaxConcurrent"});
  settings.update = update_policy_in(member_at(spec, {"UpdateConfig"}));
  settings.rollback = update_policy_in(member_at(spec, {"RollbackConfig"}));
  const json& task = member_at(spec, {"TaskTemplate"});
  settings.stop_grace =
      length_at(member_at(task, {"ContainerSpec"}), "StopGracePeriod", settings.stop_grace);
  if (const json& restart = member_at(task, {"RestartPolicy"}); restart.is_object()) {
    settings.restart = {find_text(restart, "Condition"),
                        length_at(restart, "Delay", settings.restart.delay),
                        amount_at(restart, {"MaxAttempts"}), length_at(restart, "Window")};
    // `dockherd up` writes MaxAttempts whenever the file itself asks for on-failure.
    settings.restart.is_guessed = settings.restart.condition == "on-failure" &&
                                  !restart.contains("MaxAttempts") && !settings.is_job &&
                                  member_at(spec, {"Labels"}).contains(compose_project_label);
  }
  if (settings.is_job && settings.restart.condition == "any")
    settings.restart.condition = "on-failure";
  settings.is_one_off = member_at(spec, {"Labels"}).contains(one_off_extension);
  settings.is_singleton =
      !settings.is_one_off && text_at(spec, {"Labels", singleton_label}) == "true";
  settings.schedule = text_at(spec, {"Labels", schedule_label});
  // A run that is restarted for ever would block all later ones.
  if (!settings.schedule.empty() &&
      (settings.restart.condition == "any" || settings.restart.is_guessed))
    settings.restart = {"none"};
  const json& placement = member_at(task, {"Placement"});
  for (const std::string& text : strings_in(member_at(placement, {"Constraints"}))) {
    if (auto constraint = read_constraint(text))
      settings.constraints.push_back(*std::move(constraint));
  }
  for (const json& preference : member_at(placement, {"Preferences"}))
    settings.spread_over.push_back(text_at(preference, {"Spread", "SpreadDescriptor"}));
  std::erase_if(settings.spread_over, [](const std::string& key) { return !is_label_key(key); });
  settings.most_on_a_host = static_cast<std::int64_t>(amount_at(placement, {"MaxReplicas"}));
  for (const json& platform : member_at(placement, {"Platforms"}))
    settings.platforms.emplace_back(find_text(platform, "OS"), find_text(platform, "Architecture"));
  return settings;
}

std::string file_target(std::string_view list, const std::string& name) {
  if (name.starts_with('/')) return name;
  return (list == "Secrets" ? "/run/secrets/" : "/") + name;
}

}  // namespace dockherd::model
