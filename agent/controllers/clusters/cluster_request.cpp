#include "agent/controllers/clusters/cluster_request.hpp"

#include <algorithm>
#include <utility>

#include "agent/controllers/clusters/cluster_service.hpp"
#include "agent/controllers/jobs/job_fields.hpp"
#include "base/text.hpp"
#include "compose/cluster_file.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_services = 100;

void read_settings(Fields& fields, ClusterRequest& request) {
  request.share = fields.folder("share");
  const std::string workspace = fields.text("workspace");
  request.workspace_image = fields.text("workspace_image");
  const bool is_usual =
      workspace == "true" || (workspace.empty() && !request.workspace_image.empty());
  request.workspace = is_usual ? "jupyter" : workspace == "false" ? "" : workspace;
  if (fields.has("idle")) request.idle = fields.seconds("idle");
  if (fields.has("expire")) request.lifetime = fields.seconds("expire");
}

Error wrong_service(const std::string& name, const std::string& what) {
  return bad_field("services." + name, "services." + name + what);
}

std::map<std::string, std::string> volumes_of(const json& declared, const Workload& cluster,
                                              ClusterRequest& request) {
  std::map<std::string, std::string> names;
  for (const auto& [name, volume] : declared.items()) {
    Fields given(volume);
    // Older files have the name inside "external".
    Fields external(given.any("external"));
    const bool is_external = given.any("external").is_object() || given.flag("external");
    names[name] = given.has("name")      ? given.text("name")
                  : external.has("name") ? external.text("name")
                  : is_external          ? name
                                         : name + "." + cluster.name;
    if (is_external) request.external_volumes[name] = names[name];
  }
  return names;
}

Result<void> check_needs(const std::map<std::string, ClusterService>& services,
                         const std::map<std::string, Job>& jobs) {
  for (const auto& [name, service] : services) {
    for (const auto& [other, condition] : service.needs) {
      if (!services.contains(other))
        return wrong_service(name, ".depends_on: there is no service " + quote_json(other));
      if (jobs.contains(other) && (!jobs.contains(name) || !jobs.at(other).schedule.empty()))
        return wrong_service(
            name,
            ".depends_on: only a job can wait for a job, and nothing can wait for a schedule");
    }
  }
  for (auto left = services; !left.empty();) {
    const auto is_free = [&left](const auto& each) {
      return std::ranges::none_of(each.second.needs,
                                  [&left](const auto& need) { return left.contains(need.first); });
    };
    if (std::erase_if(left, is_free) == 0)
      return wrong_service(left.begin()->first, ".depends_on leads into a circle");
  }
  return {};
}

/// `request` gets it as a service, and as a job, too, if it is one.
Result<void> add_service(const std::string& name, const json& given, const json& written,
                         const std::map<std::string, std::string>& volumes,
                         ClusterRequest& request) {
  if (!is_work_name(name))
    return wrong_service(name,
                         R"( must be called by up to 40 lower-case letters, digits, "-" and "_")");
  const std::string where = "services." + name + ".";
  const json& extension = member_at(given, {"x-dockherd"});
  const json& job = member_at(extension, {"job"});
  auto service = cluster_service_of(given, written, where, volumes);
  if (!service) return service.error();
  request.services[name] = *service;
  if (extension.empty()) return {};
  if (!extension.is_object() || (!job.is_object() && !job.is_null()) || service->replicas != 1)
    return wrong_service(
        name, ".x-dockherd must look like {job: {array: 1-10}}, in a service without replicas");
  Fields fields(job, where + "x-dockherd.job.");
  request.jobs[name] = read_job(fields, service->container);
  return fields.verdict();
}

}  // namespace

Result<ClusterRequest> read_cluster(const json& action) {
  Fields fields(action);
  ClusterRequest request;
  read_settings(fields, request);
  // With a terminal, the shell or interpreter that most images start waits for ever. It ignores
  // SIGTERM.
  json node = fields.has("cmd") ? json::object()
                                : json{{"Tty", true}, {"OpenStdin", true}, {"StopTimeout", 2}};
  node["HostConfig"] = {{"Init", true}, {"RestartPolicy", {{"Name", "unless-stopped"}}}};
  request.services["node"] = {
      fields.container(std::move(node)), fields.number("nodes", 0, most_nodes, 1), {}};
  if (auto done = fields.verdict(); !done) return done.error();
  return request;
}

Result<ClusterRequest> read_compose(const json& written, const Workload& cluster) {
  Fields top(written);
  const json& services = top.any("services");
  top.expect(services.is_object() && !services.empty() && services.size() <= most_services,
             "services", "a mapping of 1 to 100 services");
  top.expect(!top.has("x-dockherd") || top.any("x-dockherd").is_object(), "x-dockherd",
             "a mapping");
  if (auto done = top.verdict(); !done) return done.error();
  if (const auto unsupported = compose::keys_beyond_a_cluster(written); !unsupported.empty())
    return Error(errc::bad_request,
                 "these keys are not supported: " + shortened(join(unsupported), 2'000) +
                     ". Remove them, or use docker compose. Members share one network, and find "
                     "each other by their services' names");
  const auto file = compose::cluster_in_long_form(written);
  if (!file) return file.error();
  ClusterRequest request;
  Fields settings(top.any("x-dockherd"), "x-dockherd.");
  read_settings(settings, request);
  if (auto done = settings.verdict(); !done) return done.error();
  const auto volumes = volumes_of(member_at(*file, {"volumes"}), cluster, request);
  for (const auto& [name, service] : member_at(*file, {"services"}).items()) {
    if (auto added = add_service(name, service, services[name], volumes, request); !added)
      return added.error();
  }
  if (auto checked = check_needs(request.services, request.jobs); !checked) return checked.error();
  const std::string prefix = cluster.short_name() + "-";
  const std::map<std::string, Job> by_service = std::exchange(request.jobs, {});
  for (const auto& [name, given] : by_service) {
    Job& job = request.jobs[prefix + name] = given;
    for (const auto& [other, condition] : request.services.at(name).needs) {
      if (by_service.contains(other)) job.after.push_back(full_name(prefix + other, cluster.owner));
    }
    request.services.erase(name);
  }
  return request;
}

}  // namespace dockherd::agent
