#include "agent/controllers/services/task_body.hpp"

#include <algorithm>

#include "agent/controllers/services/task_needs.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "model/service_extensions.hpp"
#include "model/spec_shapes.hpp"
#include "trust/base64.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

using MemberNames = std::initializer_list<std::pair<const char*, const char*>>;

/// Copies the members that say something, each from its first name to its second.
void copy_members(const json& from, json& to, MemberNames names) {
  for (const auto& [swarms, dockers] : names) {
    const json& value = member_at(from, {swarms});
    if (!model::is_left_out(value)) to[dockers] = value;
  }
}

json security_options(const json& privileges) {
  json options = json::array();
  const json& selinux = member_at(privileges, {"SELinuxContext"});
  if (member_at(selinux, {"Disable"}) == true) options.push_back("label=disable");
  for (const auto& [part, option] : MemberNames{{"User", "label=user:"},
                                                {"Role", "label=role:"},
                                                {"Type", "label=type:"},
                                                {"Level", "label=level:"}}) {
    if (const std::string value = find_text(selinux, part); !value.empty())
      options.push_back(option + value);
  }
  const std::string seccomp = text_at(privileges, {"Seccomp", "Mode"});
  if (seccomp == "unconfined") options.push_back("seccomp=unconfined");
  if (seccomp == "custom")
    options.push_back("seccomp=" +
                      trust::from_base64(text_at(privileges, {"Seccomp", "Profile"})).value_or(""));
  if (text_at(privileges, {"AppArmor", "Mode"}) == "disabled")
    options.push_back("apparmor=unconfined");
  if (member_at(privileges, {"NoNewPrivileges"}) == true) options.push_back("no-new-privileges");
  return options;
}

void add_limits(const json& resources, json& host_config) {
  copy_members(member_at(resources, {"Limits"}), host_config,
               {{"NanoCPUs", "NanoCpus"}, {"MemoryBytes", "Memory"}, {"Pids", "PidsLimit"}});
  if (resources.contains("MemorySwappiness"))
    host_config["MemorySwappiness"] = resources["MemorySwappiness"];
  const std::uint64_t memory = amount_at(host_config, {"Memory"});
  if (memory == 0 || !resources.contains("SwapBytes")) return;
  host_config["MemorySwap"] =
      resources["SwapBytes"] < 0 ? json(-1) : json(memory + amount_at(resources, {"SwapBytes"}));
}

json host_config_of(const TaskContext& context) {
  const TaskRevision& revision = context.service.revision_of(context.task);
  const json& container = revision.task.container();
  json config = json::object();
  copy_members(container, config,
               {{"Groups", "GroupAdd"},
                {"ReadOnly", "ReadonlyRootfs"},
                {"Init", "Init"},
                {"Sysctls", "Sysctls"},
                {"CapabilityAdd", "CapAdd"},
                {"CapabilityDrop", "CapDrop"},
                {"Ulimits", "Ulimits"},
                {"OomScoreAdj", "OomScoreAdj"}});
  copy_members(member_at(container, {"DNSConfig"}), config,
               {{"Nameservers", "Dns"}, {"Search", "DnsSearch"}, {"Options", "DnsOptions"}});
  add_limits(member_at(revision.task.body, {"Resources"}), config);
  if (json options = security_options(member_at(container, {"Privileges"})); !options.empty())
    config["SecurityOpt"] = std::move(options);
  if (const json& driver = member_at(revision.task.body, {"LogDriver"}); !driver.empty())
    copy_members(driver, made_object(config, "LogConfig"),
                 {{"Name", "Type"}, {"Options", "Config"}});
  for (const std::string& line : strings_in(member_at(container, {"Hosts"}))) {
    const auto words = split_at(line, " \t");
    for (std::size_t i = 1; i < words.size(); ++i)
      config["ExtraHosts"].push_back(std::string(words[i]).append(":").append(words.front()));
  }
  for (json mount : member_at(container, {"Mounts"})) {
    mount["Source"] = with_placeholders(find_text(mount, "Source"), context);
    config["Mounts"].push_back(std::move(mount));
  }
  return config;
}

json labels_of_task(const TaskContext& context) {
  const auto& [service, task, host] = context;
  const TaskRevision& revision = service.revision_of(task);
  json labels = revision.task.labels;
  // Stack files have the labels for proxies under `deploy`, which are the service's.
  for (const auto& [key, value] : revision.service_labels) {
    if (key.starts_with("dockherd.") && !key.starts_with(model::extension_prefix))
      labels.emplace(key, value);
  }
  for (const char* own : {global_service_label, service_ports_label, virtual_addresses_label})
    labels.erase(own);
  labels.update({{"com.docker.swarm.node.id", host.id},
                 {"com.docker.swarm.service.id", revision.service_id},
                 {"com.docker.swarm.task", ""},
                 {"com.docker.swarm.task.name", service.name_of(task)},
                 {swarm_service_label, service.name},
                 {swarm_task_label, task.id},
                 {service_task_label, std::to_string(task.serial)}});
  if (revision.is_global) labels[global_service_label] = "";
  std::vector<std::string> addresses;
  addresses.reserve(revision.addresses.size());
  for (const auto& [network, address] : revision.addresses)
    addresses.push_back((network + "=").append(halves_of(address, '/').first));
  if (!addresses.empty()) labels[virtual_addresses_label] = join(addresses, ",");
  return labels;
}

void add_ports(const TaskRevision& revision, json& body) {
  std::vector<std::string> served;
  for (const model::PortConfig& port : revision.ports) {
    const std::string target = port.target_name();
    body["ExposedPorts"][target] = json::object();
    if (port.is_ingress) {
      served.push_back(std::to_string(port.published) + ":" + target);
    } else {
      body["HostConfig"]["PortBindings"][target].push_back(
          {{"HostPort", port.published == 0 ? "" : std::to_string(port.published)}});
    }
  }
  if (!served.empty()) body["Labels"][service_ports_label] = join(served, ",");
}

void add_networks(const TaskContext& context, json& body) {
  const Service& service = context.service;
  const TaskRevision& revision = service.revision_of(context.task);
  const std::vector<std::string> networks = networks_of(revision);
  if (networks.empty()) return;
  body["HostConfig"]["NetworkMode"] = networks.front();
  for (const model::NetworkAttachment& attachment : revision.task.networks) {
    const auto name = revision.networks.find(attachment.target);
    if (name == revision.networks.end()) continue;
    json& endpoint = body["NetworkingConfig"]["EndpointsConfig"][name->second] = json::object();
    if (name->second == "host" || name->second == "bridge" || name->second == "none") continue;
    if (!attachment.driver_options.empty()) endpoint["DriverOpts"] = attachment.driver_options;
    std::vector<std::string> aliases = attachment.aliases;
    aliases.push_back(service.name);
    for (const std::string& alias : aliases) {
      const std::string own = with_placeholders(alias, context);
      endpoint["Aliases"].push_back(own);
      // One with a placeholder is this task's alone, and so does not lead to the virtual IP.
      if (own == alias) endpoint["Aliases"].push_back("tasks." + alias);
    }
  }
}

/// Lists are appended, so that an extension takes nothing away from the specification.
void extend(json& body, const json& extension) {
  if (body.is_array() && extension.is_array()) {
    body.insert(body.end(), extension.begin(), extension.end());
  } else if (body.is_object() && extension.is_object()) {
    for (const auto& [key, member] : extension.items()) extend(body[key], member);
  } else {
    body = extension;
  }
}

void add_extension(const TaskContext& context, json& body) {
  const json extension = model::extension_json(
      context.service.revision_of(context.task).service_labels, model::container_extension);
  if (extension.is_object()) extend(body, extension);
  for (const char* mode : model::namespace_modes) {
    if (text_at(body, {"HostConfig", mode}).starts_with(model::service_mode_prefix))
      body["HostConfig"][mode] =
          "container:" + std::string(halves_of(context.task.partner, '#').first);
  }
}

}  // namespace

std::vector<TaskFile> files_of(const TaskRevision& revision, const ServiceTask& task) {
  std::vector<TaskFile> files;
  files.reserve(revision.task.files.size());
  for (const model::FileReference& file : revision.task.files)
    files.push_back({{file.key},
                     file.id,
                     task.id + "/" + std::to_string(files.size() + 1),
                     file.target,
                     file.mode,
                     file.user,
                     file.group});
  const json bundles = model::extension_json(revision.service_labels, model::files_extension);
  for (const auto& [target, configs] : bundles.items()) {
    TaskFile& added = files.emplace_back();
    for (const std::string& name : strings_in(configs)) added.keys.push_back("config/" + name);
    added.source = task.id + "/" + std::to_string(files.size());
    added.target = target;
    added.is_bundle = true;
  }
  return files;
}

std::string ingress_network_of(const std::string& owner) {
  return "dockherd-ingress" + (owner.empty() ? "" : "-" + owner);
}

std::vector<std::string> networks_of(const TaskRevision& revision) {
  std::vector<std::string> names;
  for (const model::NetworkAttachment& attachment : revision.task.networks) {
    const auto name = revision.networks.find(attachment.target);
    if (name != revision.networks.end()) names.push_back(name->second);
  }
  if (names.empty() && revision.has_ingress_ports())
    names.push_back(ingress_network_of(revision.owner));
  return names;
}

void check_health_early(json& body, const json& image) {
  constexpr std::uint64_t usual_interval = 30'000'000'000, shortest = 250'000'000, checks = 30;
  const auto setting = [&](const char* member) {
    const json& own = member_at(body, {"Healthcheck", member});
    return model::is_left_out(own) ? member_at(image, {"Config", "Healthcheck", member}) : own;
  };
  const json test = setting("Test");
  if (test.empty() || test.front() == "NONE" || !model::is_left_out(setting("StartInterval")))
    return;
  std::uint64_t interval = amount_at(setting("Interval"), {});
  if (interval == 0) interval = usual_interval;
  if (interval <= shortest) return;
  if (model::is_left_out(setting("StartPeriod"))) body["Healthcheck"]["StartPeriod"] = interval;
  body["Healthcheck"]["StartInterval"] =
      std::max(std::min(interval, usual_interval) / checks, shortest);
}

json service_task_body(const TaskContext& context, const model::ServiceSettings& settings) {
  const TaskRevision& revision = context.service.revision_of(context.task);
  const json& container = revision.task.container();
  json body{{"Labels", labels_of_task(context)},
            {"HostConfig", host_config_of(context)},
            {"StopTimeout", std::chrono::ceil<std::chrono::seconds>(settings.stop_grace).count()}};
  copy_members(container, body,
               {{"Image", "Image"},
                {"Command", "Entrypoint"},
                {"Args", "Cmd"},
                {"Dir", "WorkingDir"},
                {"User", "User"},
                {"StopSignal", "StopSignal"},
                {"TTY", "Tty"},
                {"OpenStdin", "OpenStdin"},
                {"Healthcheck", "Healthcheck"}});
  if (const std::string hostname = find_text(container, "Hostname"); !hostname.empty())
    body["Hostname"] = with_placeholders(hostname, context);
  for (const std::string& variable : strings_in(member_at(container, {"Env"})))
    body["Env"].push_back(with_placeholders(variable, context));
  if (settings.is_one_off)
    body.update({{"StdinOnce", true},
                 {"AttachStdin", true},
                 {"AttachStdout", true},
                 {"AttachStderr", true}});
  add_ports(revision, body);
  add_networks(context, body);
  add_extension(context, body);
  if (!revision.owner.empty()) trust::set_owner(body, revision.owner);
  return body;
}

json mounts_body_of(const TaskRevision& revision) {
  json body = model::extension_json(revision.service_labels, model::container_extension);
  body["HostConfig"]["Mounts"] = member_at(revision.task.container(), {"Mounts"});
  return body;
}

}  // namespace dockherd::agent
