#include "agent/controllers/clusters/cluster_service.hpp"

#include "agent/controllers/workloads/fields.hpp"
#include "compose/translation/service_draft.hpp"

// Members are replaced when their create body changes, so a file must always give the same body.

namespace dockherd::agent {

namespace {

json member_body_of(const json& service) {
  json body{{"Tty", member_at(service, {"tty"}) == true},
            {"OpenStdin", member_at(service, {"stdin_open"}) == true},
            {"Labels", labels_in(compose::texts_in(member_at(service, {"labels"})))}};
  json& config = body["HostConfig"] = {{"CapAdd", strings_in(member_at(service, {"cap_add"}))},
                                       {"CapDrop", strings_in(member_at(service, {"cap_drop"}))},
                                       {"Sysctls", labels_in(member_at(service, {"sysctls"}))}};
  compose::copy_keys(service, body,
                     {{"user", "User"}, {"hostname", "Hostname"}, {"stop_signal", "StopSignal"}});
  compose::copy_keys(service, config,
                     {{"privileged", "Privileged"},
                      {"init", "Init"},
                      {"read_only", "ReadonlyRootfs"},
                      {"shm_size", "ShmSize"}});
  for (const auto& [key, name] :
       compose::ComposeKeys{{"command", "Cmd"}, {"entrypoint", "Entrypoint"}}) {
    if (member_at(service, {key}).is_array()) body[name] = service[key];
  }
  for (const auto& [name, value] : labels_in(member_at(service, {"environment"})))
    body["Env"].push_back((name + "=").append(value));
  for (const std::string& port : strings_in(member_at(service, {"expose"})))
    body["ExposedPorts"][port.find('/') == port.npos ? port + "/tcp" : port] = json::object();
  return body;
}

json member_health_check(const json& given, std::int64_t retries) {
  json check{{"Test", strings_in(member_at(given, {"test"}))}, {"Retries", retries}};
  if (member_at(given, {"disable"}) == true) check["Test"] = json::array({"NONE"});
  compose::copy_times(
      given, check,
      {{"interval", "Interval"}, {"timeout", "Timeout"}, {"start_period", "StartPeriod"}});
  return check;
}

/// As the option -p of `docker run`.
std::string port_option_of(const json& port) {
  std::string address = find_text(port, "host_ip");
  if (address.find(':') != address.npos && !address.starts_with('[')) address = "[" + address + "]";
  std::string text = std::to_string(amount_at(port, {"target"}));
  if (port.contains("published") || port.contains("host_ip"))
    text.insert(0, find_text(port, "published") + ":");
  if (port.contains("host_ip")) text.insert(0, address + ":");
  return port.contains("protocol") ? text + "/" + find_text(port, "protocol") : text;
}

/// As the option -v of `docker run`. The short syntax already is that, with all its options.
std::string volume_option_of(const json& mount, const json& written) {
  if (written.is_string()) return written.get<std::string>();
  return find_text(mount, "source") + (mount.contains("source") ? ":" : "") +
         find_text(mount, "target") + (member_at(mount, {"read_only"}) == true ? ":ro" : "");
}

/// The fields of an action that are checked and applied as options of `docker run`.
json run_options_of(const json& service) {
  json options = json::object();
  compose::copy_keys(service, options,
                     {{"image", "image"},
                      {"working_dir", "workdir"},
                      {"restart", "restart"},
                      {"cpus", "cpus"},
                      {"mem_limit", "memory"}});
  const json& resources = member_at(service, {"deploy", "resources"});
  compose::copy_keys(member_at(resources, {"limits"}), options,
                     {{"cpus", "cpus"}, {"memory", "memory"}});
  if (options.contains("memory")) options["memory"] = dump_json(options["memory"]);
  for (const json* requests :
       {&member_at(service, {"gpus"}), &member_at(resources, {"reservations", "devices"})}) {
    for (const json& request : *requests)
      options["gpus"] = request.contains("count") ? request["count"] : json(1);
  }
  if (member_at(options, {"gpus"}) == -1) options["gpus"] = "all";  // For the error.
  for (const json& port : member_at(service, {"ports"}))
    options["ports"].push_back(port_option_of(port));
  return options;
}

}  // namespace

Result<ClusterService> cluster_service_of(const json& service, const json& written,
                                          const std::string& where,
                                          const std::map<std::string, std::string>& volumes) {
  Fields fields(service, where), deploy(fields.any("deploy"), where + "deploy.");
  json body = member_body_of(service), options = run_options_of(service);
  if (fields.has("stop_grace_period")) body["StopTimeout"] = fields.seconds("stop_grace_period");
  Fields health(fields.any("healthcheck"), where + "healthcheck.");
  if (fields.has("healthcheck"))
    body["Healthcheck"] =
        member_health_check(service["healthcheck"], health.number("retries", 0, 1'000'000, 0));
  auto as_written = member_at(written, {"volumes"}).begin();
  for (const json& mount : fields.any("volumes")) {
    std::string text = volume_option_of(mount, *as_written++);
    const std::string type = find_text(mount, "type");
    const auto named = volumes.find(text.substr(0, text.find(':')));
    fields.expect(
        (type == "volume" || type == "bind") && (text.starts_with('/') || named != volumes.end()),
        "volumes",
        "volumes that the file declares, or absolute paths of the hosts "
        "(x-dockherd.share gives all members the same files)");
    if (named != volumes.end()) text.replace(0, named->first.size(), named->second);
    options["volumes"].push_back(text);
  }
  ClusterService translated;
  translated.replicas =
      deploy.number("replicas", 0, most_nodes, fields.number("scale", 0, most_nodes, 1));
  for (const auto& [name, need] : fields.any("depends_on").items())
    translated.needs[name] =
        need.contains("condition") ? find_text(need, "condition") : "service_started";
  Fields run(options, where);
  translated.container = run.container(std::move(body));
  for (const Fields* each : {&fields, &deploy, &health, &run}) {
    if (!each->verdict()) return each->verdict().error();
  }
  return translated;
}

}  // namespace dockherd::agent
