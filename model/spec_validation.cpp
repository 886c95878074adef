#include "model/spec_validation.hpp"

#include <algorithm>
#include <set>

#include "base/service_names.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "model/constraints.hpp"
#include "model/placeholders.hpp"
#include "model/service_extensions.hpp"
#include "model/service_settings.hpp"
#include "model/spec_shapes.hpp"
#include "placement/schedule.hpp"
#include "placement/volume_policy.hpp"

namespace dockherd::model {

namespace {

constexpr std::size_t longest_service_name = 63, most_spec_bytes = 192u << 10;
constexpr std::size_t most_files_of_a_kind = 250;

/// Keeps the first error.
class SpecCheck {
 public:
  void expect(bool holds, const std::string& place, const std::string& expected) {
    if (!holds && verdict) verdict = bad_field(place, place + " must be " + expected);
  }
  /// An absent member gets the first word, when `fills`.
  void one_of(json& object, const std::string& where, const char* member,
              const std::vector<std::string_view>& words, bool fills = false) {
    const std::string word = find_text(object, member);
    if (word.empty() && fills) object[member] = words.front();
    expect(word.empty() || std::ranges::contains(words, word), where + "." + member,
           suggest(word, words) + ", got " + quote_json(shortened(word, 60)));
  }
  void take(Result<void> checked) {
    if (verdict) verdict = std::move(checked);
  }

  Result<void> verdict;
};

/// The elements of a list that may be absent, to be changed.
json::array_t& list_at(json& object, const char* member) {
  static json::array_t none;
  return object.contains(member) ? object[member].get_ref<json::array_t&>() : none;
}

void check_mode(SpecCheck& check, json& spec) {
  json& mode = made_object(spec, "Mode");
  check.expect(mode.size() <= 1, "Mode", "one mode only");
  if (mode.empty() || mode.contains("Replicated"))
    made_object(mode, "Replicated").emplace("Replicas", 1);
  if (mode.contains("ReplicatedJob")) {
    json& job = mode["ReplicatedJob"];
    job.emplace("MaxConcurrent", 1);
    job.emplace("TotalCompletions", json(job["MaxConcurrent"]));
    check.expect(job["MaxConcurrent"] > 0 || job["TotalCompletions"] == 0,
                 "Mode.ReplicatedJob.MaxConcurrent", "at least 1");
  }
  const std::string most = "at most " + std::to_string(most_replicas);
  check.expect(amount_at(mode, {"Replicated", "Replicas"}) <= most_replicas,
               "Mode.Replicated.Replicas", most);
  check.expect(amount_at(mode, {"ReplicatedJob", "TotalCompletions"}) <= most_replicas,
               "Mode.ReplicatedJob.TotalCompletions",
               most + ": \"dockherd job run\" supports more");
  const bool is_job = mode.contains("ReplicatedJob") || mode.contains("GlobalJob");
  for (const char* name : {"UpdateConfig", "RollbackConfig"}) {
    if (!spec.contains(name)) continue;
    check.expect(!is_job, name, "left out in a job");
    json& config = spec[name];
    check.one_of(config, name, "FailureAction", {"pause", "continue", "rollback"}, true);
    check.one_of(config, name, "Order", {"start-first", "stop-first"});
    const json& ratio = member_at(config, {"MaxFailureRatio"});
    check.expect(ratio.is_null() || (ratio >= 0 && ratio <= 1),
                 std::string(name) + ".MaxFailureRatio", "from 0 to 1");
  }
}

void check_ports(SpecCheck& check, json& spec) {
  json& endpoint = made_object(spec, "EndpointSpec");
  check.one_of(endpoint, "EndpointSpec", "Mode", {"vip", "dnsrr"}, true);
  const std::string where = "EndpointSpec.Ports";
  std::set<std::string> published;
  for (json& port : list_at(endpoint, "Ports")) {
    check.one_of(port, where, "Protocol", {"tcp", "udp", "sctp"}, true);
    check.one_of(port, where, "PublishMode", {"ingress", "host"}, true);
    const std::uint64_t target = amount_at(port, {"TargetPort"}),
                        number = amount_at(port, {"PublishedPort"});
    check.expect(target >= 1 && target <= 65'535, where + ".TargetPort", "from 1 to 65535");
    check.expect(number <= 65'535, where + ".PublishedPort", "at most 65535");
    check.expect(port["Protocol"] != "sctp" || port["PublishMode"] == "host",
                 where + ".PublishMode", "host for SCTP");
    const std::string name = std::to_string(number) + "/" + find_text(port, "Protocol");
    check.expect(number == 0 || published.insert(name).second, where,
                 "different, and " + name + " is there twice");
  }
}

void check_files(SpecCheck& check, json& container) {
  std::set<std::string> targets;
  for (const char* kind : {"Secret", "Config"}) {
    const std::string list = std::string(kind) + "s", where = "TaskTemplate.ContainerSpec." + list;
    check.expect(list_at(container, list.c_str()).size() <= most_files_of_a_kind, where,
                 "at most " + std::to_string(most_files_of_a_kind));
    for (const json& reference : list_at(container, list.c_str())) {
      const std::string name = text_at(reference, {"File", "Name"});
      check.expect(!name.empty(), where + ".File.Name", "the name of a file");
      check.expect(targets.insert(file_target(list, name)).second, where + ".File.Name",
                   "different, and " + quote_json(shortened(name, 120)) + " is there twice");
      for (const char* member : {"UID", "GID"}) {
        const std::string id = text_at(reference, {"File", member});
        check.expect(id.empty() || number_of<std::uint32_t>(id), where + ".File." + member,
                     "a number");
      }
    }
  }
}

void check_container_spec(SpecCheck& check, json& container) {
  const std::string where = "TaskTemplate.ContainerSpec";
  const std::string image = find_text(container, "Image");
  check.expect(!image.empty() && is_alphanumeric(image, "_.-:/@[]"), where + ".Image",
               "the name of an image, got " + quote_json(shortened(image, 120)));
  check.one_of(container, where, "Isolation", {"default"}, true);
  check.expect(
      std::ranges::all_of(labels_in(member_at(container, {"Privileges", "CredentialSpec"})),
                          [](const auto& each) { return each.second.empty(); }),
      where + ".Privileges.CredentialSpec", "left out: it is for Windows");
  for (const std::string& text : strings_in(member_at(container, {"Env"})))
    check.take(check_placeholders(text, where + ".Env"));
  check.take(check_placeholders(find_text(container, "Hostname"), where + ".Hostname"));
  for (const std::string& entry : strings_in(member_at(container, {"Hosts"})))
    check.expect(split_at(entry, " \t").size() > 1, where + ".Hosts", "lines as \"10.0.0.5 db\"");
  for (json& mount : list_at(container, "Mounts")) {
    check.one_of(mount, where + ".Mounts", "Type", {"bind", "volume", "tmpfs", "image"}, true);
    const std::string source = find_text(mount, "Source");
    check.take(check_placeholders(source, where + ".Mounts.Source"));
    check.expect(find_text(mount, "Target").starts_with('/'), where + ".Mounts.Target",
                 "an absolute path");
    check.expect(mount["Type"] != "bind" || source.starts_with('/'), where + ".Mounts.Source",
                 "an absolute path for a bind mount");
  }
  check_files(check, container);
}

/// A long label in many placeholders would make a huge container.
void check_expansion(SpecCheck& check, const json& spec) {
  const std::string text = dump_json(member_at(spec, {"TaskTemplate"}));
  std::size_t longest = 0, bytes = 0;
  for (const auto& [key, value] : labels_in(member_at(spec, {"Labels"})))
    longest = std::max(longest, value.size());
  for (std::size_t at = 0; (at = text.find(".Service.Labels", at)) != text.npos; ++at)
    bytes += longest;
  check.expect(bytes <= most_spec_bytes, "Labels", "shorter, or in fewer placeholders");
}

void check_swap(SpecCheck& check, const json& resources) {
  const std::string where = "TaskTemplate.Resources.";
  if (const json& swap = member_at(resources, {"SwapBytes"}); !swap.is_null()) {
    check.expect(swap.get<std::int64_t>() >= -1, where + "SwapBytes",
                 "a number of bytes, or -1 for no limit");
    check.expect(amount_at(resources, {"Limits", "MemoryBytes"}) > 0, where + "SwapBytes",
                 "left out without Limits.MemoryBytes");
  }
  const json& given = member_at(resources, {"MemorySwappiness"});
  const auto swappiness = given.is_null() ? 0 : given.get<std::int64_t>();
  check.expect(swappiness >= -1 && swappiness <= 100, where + "MemorySwappiness",
               "from 0 to 100, or -1 for the host's");
}

void check_task_spec(SpecCheck& check, json& task) {
  const std::string where = "TaskTemplate";
  check.one_of(task, where, "Runtime", {"container"}, true);
  task.emplace("ForceUpdate", 0);
  check_container_spec(check, made_object(task, "ContainerSpec"));
  if (task.contains("RestartPolicy"))
    check.one_of(task["RestartPolicy"], where + ".RestartPolicy", "Condition",
                 {"any", "on-failure", "none"}, true);
  check.expect(member_at(task, {"Resources", "Reservations", "GenericResources"}).empty(),
               where + ".Resources.Reservations.GenericResources", "left out: hosts offer none");
  for (const std::string& text : strings_in(member_at(task, {"Placement", "Constraints"}))) {
    if (auto constraint = read_constraint(text); !constraint) check.take(constraint.error());
  }
  for (const json& attachment : member_at(task, {"Networks"})) {
    for (const std::string& alias : strings_in(member_at(attachment, {"Aliases"})))
      check.take(check_placeholders(alias, where + ".Networks.Aliases"));
  }
  check_swap(check, member_at(task, {"Resources"}));
}

void check_schedule(SpecCheck& check, const json& spec) {
  const std::string schedule = text_at(spec, {"Labels", schedule_label}),
                    label = std::string("the label ") + schedule_label;
  const std::string of_containers =
      text_at(spec, {"TaskTemplate", "ContainerSpec", "Labels", schedule_label});
  check.expect(of_containers.empty() || of_containers == schedule, label,
               "on the service, not on its containers");
  if (schedule.empty()) return;
  check.expect(placement::Schedule::of(schedule).has_value(), label, placement::schedule_rule);
  check.expect(member_at(spec, {"Mode"}).contains("Replicated"), "Mode",
               "replicated in a service with a schedule");
}

void check_singleton(SpecCheck& check, const json& spec) {
  const json& value = member_at(spec, {"Labels", singleton_label});
  const json& of_containers =
      member_at(spec, {"TaskTemplate", "ContainerSpec", "Labels", singleton_label});
  const std::string label = std::string("the label ") + singleton_label;
  const ServiceSettings settings = settings_of(spec);
  if (settings.is_one_off) return;
  check.expect(of_containers.is_null() || of_containers == value, label,
               "on the service, not on its containers");
  check.expect(value.is_null() || value == "true" || value == "false", label,
               R"("true" or "false")");
  if (!settings.is_singleton) return;
  check.expect(!settings.is_global && settings.replicas <= 1, "Mode",
               "replicated with at most one replica in a service with " + label);
  check.expect(settings.update.order != "start-first" && settings.rollback.order != "start-first",
               "the order of updates and rollbacks", "stop-first in a service with " + label);
}

/// The labels of a volume, where a mount gives them.
void check_volume_policies(SpecCheck& check, const json& spec) {
  const ServiceSettings settings = settings_of(spec);
  const bool has_one_on_each_host =
      settings.is_global || (settings.most_on_a_host == 1 && settings.replicas > 1);
  for (const json& mount : member_at(spec, {"TaskTemplate", "ContainerSpec", "Mounts"})) {
    const json& options = member_at(mount, {"VolumeOptions"});
    const auto policy = placement::read_volume_policy(labels_in(member_at(options, {"Labels"})));
    if (!policy) return check.take(policy.error());
    if (!policy->asks_for_anything()) continue;
    const std::string source = find_text(mount, "Source"),
                      driver = text_at(options, {"DriverConfig", "Name"}),
                      where = "a volume with a standby or a backup";
    check.expect(!source.empty() && (driver.empty() || driver == "local") &&
                     member_at(options, {"DriverConfig", "Options"}).empty(),
                 where, "a named volume without a custom driver or driver options");
    check.expect(!has_one_on_each_host || source.find("{{") != source.npos, where,
                 "on one host, and this service has its own " + source + " on each");
  }
}

}  // namespace

Result<json> read_service_spec(const json& body) {
  auto spec = shaped_service_spec(body);
  if (!spec) return spec;
  if (dump_json(*spec).size() > most_spec_bytes)
    return Error(errc::too_large, "the specification of a service must have less than 192 KiB");
  SpecCheck check;
  const std::string name = find_text(*spec, "Name");
  check.expect(name.empty() || (is_plain_name(name) && is_alphanumeric(name, "_-") &&
                                name.size() <= longest_service_name),
               "Name",
               "up to 63 letters, digits, \"-\" and \"_\", got " + quote_json(shortened(name, 80)));
  made_object(*spec, "Labels");
  json& task = made_object(*spec, "TaskTemplate");
  if (member_at(task, {"Networks"}).empty() && spec->contains("Networks"))
    task["Networks"] = (*spec)["Networks"];
  spec->erase("Networks");
  check_task_spec(check, task);
  check.take(check_extensions(labels_in((*spec)["Labels"])));
  check_expansion(check, *spec);
  check_mode(check, *spec);
  check_ports(check, *spec);
  check_schedule(check, *spec);
  check_singleton(check, *spec);
  if (check.verdict) check_volume_policies(check, *spec);
  if (!check.verdict) return check.verdict.error();
  return spec;
}

json spec_with_defaults(json spec) {
  const ServiceSettings settings = settings_of(spec);
  const auto nanoseconds = [](Duration length) { return std::chrono::nanoseconds(length).count(); };
  json& task = made_object(spec, "TaskTemplate");
  made_object(task, "ContainerSpec")["StopGracePeriod"] = nanoseconds(settings.stop_grace);
  made_object(task["ContainerSpec"], "DNSConfig");
  made_object(task, "Resources");
  made_object(task, "Placement");
  made_object(task, "RestartPolicy")
      .update({{"Condition", settings.restart.condition},
               {"Delay", nanoseconds(settings.restart.delay)},
               {"MaxAttempts", settings.restart.max_attempts}});
  if (settings.is_job) return spec;
  for (const auto& [name, policy] : {std::pair("UpdateConfig", settings.update),
                                     std::pair("RollbackConfig", settings.rollback)}) {
    made_object(spec, name)
        .update({{"Parallelism", policy.parallelism},
                 {"FailureAction", policy.failure_action},
                 {"Monitor", nanoseconds(policy.monitor)},
                 {"MaxFailureRatio", policy.max_failure_ratio}});
  }
  return spec;
}

}  // namespace dockherd::model
