#include "compose/translation/compose_container.hpp"

#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "model/placeholders.hpp"
#include "model/service_extensions.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t longest_hostname_stem = 58;

json variables_in(const json& environment) {
  json list = json::array();
  for (const auto& [name, value] : labels_in(environment))
    list.push_back((name + "=").append(value));
  return list;
}

void draft_process(ServiceDraft& draft) {
  const json& service = draft.service();
  json& container = draft.container();
  copy_keys(service, container,
            {{"entrypoint", "Command"},
             {"command", "Args"},
             {"working_dir", "Dir"},
             {"user", "User"},
             {"group_add", "Groups"},
             {"init", "Init"},
             {"tty", "TTY"},
             {"stdin_open", "OpenStdin"},
             {"read_only", "ReadOnly"},
             {"stop_signal", "StopSignal"},
             {"cap_add", "CapabilityAdd"},
             {"cap_drop", "CapabilityDrop"},
             {"oom_score_adj", "OomScoreAdj"}});
  // This is how Docker is told that the image's entrypoint does not count.
  if (member_at(service, {"entrypoint"}) == json::array()) container["Command"] = {""};
  copy_times(service, container, {{"stop_grace_period", "StopGracePeriod"}});
  json environment = member_at(service, {"environment"});
  if (!draft.is_global()) environment.emplace("DOCKHERD_NODE", "{{.Task.Slot}}");
  for (const json& variable : variables_in(environment))
    container["Env"].push_back(with_other_braces_escaped(variable));
  if (service.contains("sysctls")) container["Sysctls"] = texts_in(service["sysctls"]);
  for (const auto& [name, limit] : member_at(service, {"ulimits"}).items()) {
    json& added = container["Ulimits"].emplace_back(json{{"Name", name}});
    copy_keys(limit, added, {{"soft", "Soft"}, {"hard", "Hard"}});
  }
  const json& logging = member_at(service, {"logging"});
  copy_keys(logging, draft.task()["LogDriver"], {{"driver", "Name"}});
  if (logging.contains("options"))
    draft.task()["LogDriver"]["Options"] = texts_in(logging["options"]);
}

void draft_health_check(ServiceDraft& draft) {
  const json& given = member_at(draft.service(), {"healthcheck"});
  json& check = draft.container()["Healthcheck"];
  copy_keys(given, check, {{"test", "Test"}, {"retries", "Retries"}});
  copy_times(given, check,
             {{"interval", "Interval"},
              {"timeout", "Timeout"},
              {"start_period", "StartPeriod"},
              {"start_interval", "StartInterval"}});
  if (member_at(given, {"disable"}) == true) check = {{"Test", json::array({"NONE"})}};
}

void draft_host_name(ServiceDraft& draft) {
  const json& service = draft.service();
  const std::string mode = find_text(service, "network_mode");
  if (service.contains("hostname")) {
    draft.container()["Hostname"] = with_other_braces_escaped(service["hostname"]);
  } else if (mode != "host" && mode.find(':') == mode.npos && !service.contains("uts") &&
             !draft.is_global()) {
    draft.container()["Hostname"] = draft.key.substr(0, longest_hostname_stem) + "-{{.Task.Slot}}";
  }
  copy_keys(service, draft.extension, {{"domainname", "Domainname"}});
}

void draft_devices(const json& service, json& host_config) {
  for (const json& device : member_at(service, {"devices"})) {
    const std::string source = find_text(device, "source"), target = find_text(device, "target"),
                      permissions = find_text(device, "permissions");
    if (!source.starts_with('/')) {
      host_config["DeviceRequests"].push_back(
          {{"Driver", "cdi"}, {"DeviceIDs", json::array({source})}});
    } else {
      host_config["Devices"].push_back(
          {{"PathOnHost", source},
           {"PathInContainer", target.empty() ? source : target},
           {"CgroupPermissions", permissions.empty() ? "rwm" : permissions}});
    }
  }
  const json& reserved = member_at(service, {"deploy", "resources", "reservations", "devices"});
  for (const json* requests : {&member_at(service, {"gpus"}), &reserved}) {
    for (const json& given : *requests) {
      json capabilities = member_at(given, {"capabilities"});
      if (requests != &reserved) capabilities.push_back("gpu");
      json& request = host_config["DeviceRequests"].emplace_back(json::object());
      if (!capabilities.empty()) request["Capabilities"] = json::array({capabilities});
      copy_keys(given, request,
                {{"driver", "Driver"}, {"count", "Count"}, {"device_ids", "DeviceIDs"}});
      if (given.contains("options")) request["Options"] = texts_in(given["options"]);
    }
  }
}

void draft_host_config(ServiceDraft& draft) {
  const json& service = draft.service();
  json& config = draft.extension["HostConfig"];
  copy_keys(service, config,
            {{"privileged", "Privileged"},
             {"runtime", "Runtime"},
             {"cgroup", "CgroupnsMode"},
             {"cgroup_parent", "CgroupParent"},
             {"device_cgroup_rules", "DeviceCgroupRules"},
             {"uts", "UTSMode"},
             {"userns_mode", "UsernsMode"},
             {"shm_size", "ShmSize"},
             {"pid", "PidMode"},
             {"ipc", "IpcMode"}});
  for (const auto& [composes, dockers] :
       ComposeKeys{{"annotations", "Annotations"}, {"storage_opt", "StorageOpt"}})
    if (service.contains(composes)) config[dockers] = texts_in(service[composes]);
  for (const char* member : {"PidMode", "IpcMode"}) {
    if (const std::string mode = find_text(config, member);
        mode.starts_with(model::service_mode_prefix))
      config[member] = "service:" + draft.names.of(mode.substr(model::service_mode_prefix.size()));
  }
  for (const std::string& option : strings_in(member_at(service, {"security_opt"}))) {
    if (option == "systempaths=unconfined" || option == "systempaths:unconfined") {
      config["MaskedPaths"] = config["ReadonlyPaths"] = json::array();
    } else {
      config["SecurityOpt"].push_back(option);
    }
  }
  draft_devices(service, config);
}

void draft_hooks(ServiceDraft& draft) {
  json hooks;
  for (const auto& [composes, ours] :
       ComposeKeys{{"post_start", "PostStart"}, {"pre_stop", "PreStop"}}) {
    for (const json& given : member_at(draft.service(), {composes})) {
      json& hook =
          hooks[ours].emplace_back(json{{"Env", variables_in(member_at(given, {"environment"}))}});
      copy_keys(given, hook,
                {{"command", "Cmd"},
                 {"user", "User"},
                 {"privileged", "Privileged"},
                 {"working_dir", "WorkingDir"}});
    }
  }
  if (!hooks.is_null()) draft.spec["Labels"][model::hooks_extension] = dump_json(hooks);
}

}  // namespace

std::string with_other_braces_escaped(const std::string& text) {
  return model::check_placeholders(text, "") ? text : model::as_plain_text(text);
}

Result<void> draft_container(ServiceDraft& draft) {
  const json& service = draft.service();
  for (const char* key : {"provider", "models", "use_api_socket"}) {
    if (service.contains(key) && service[key] != false)
      return draft.refusal(key, " must be left out: it needs docker compose on the same machine");
  }
  for (const char* key : {"credential_spec", "cpu_count", "cpu_percent"})
    if (service.contains(key))
      draft.remark(std::string(key) + " is only for Windows, and is ignored");
  const auto image = draft.facts.images.find(draft.key);
  json& container = draft.container();
  json& labels = container["Labels"] = draft.names.labels(member_at(service, {"labels"}));
  labels.update(
      {{placement::project_label, draft.names.full()}, {compose_service_label, draft.key}});
  container["Image"] = service.contains("image") ? service["image"] : json("unbuilt");
  if (image != draft.facts.images.end()) {
    container["Image"] = image->second.name;
    labels[image_fingerprint_label] = image->second.fingerprint;
  }
  draft_process(draft);
  draft_health_check(draft);
  draft_host_name(draft);
  draft_host_config(draft);
  draft_hooks(draft);
  return {};
}

}  // namespace dockherd::compose
