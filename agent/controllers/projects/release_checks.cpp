#include "agent/controllers/projects/release_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "agent/controllers/routes/route_files.hpp"
#include "agent/controllers/services/secret.hpp"
#include "base/project_labels.hpp"
#include "base/route_labels.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "model/served_container.hpp"
#include "model/service_extensions.hpp"
#include "trust/base64.hpp"

namespace dockherd::agent {

namespace {

/// What no other service may have: "the port 80/tcp".
std::set<std::string> exclusive_parts_of(const model::ReleaseService& service) {
  std::set<std::string> parts{"the name " + service.name()};
  if (const std::string name = service.spec.label(model::container_name_extension); !name.empty())
    parts.insert("the container name " + name);
  for (const model::PortConfig& port : service.spec.ports) {
    if (port.is_ingress && port.published != 0) parts.insert("the port " + port.published_name());
  }
  return parts;
}

Result<void> check_dependencies_of(const model::ServiceSpec& spec,
                                   const ReleaseContents& contents) {
  for (const auto& [other, condition] : spec.dependencies) {
    if (contents.find(other) == nullptr)
      return bad_field("services", fmt::format("{} depends on {}, which is not in the release",
                                               spec.key, other));
    if (!contents.find(other)->spec.settings.schedule.empty())
      return bad_field("services", fmt::format("{} must not depend on {}, which has a schedule",
                                               spec.key, other));
  }
  return {};
}

std::string other_project_risk(const ReleaseContents& contents, const ObservedServices& services,
                               const ReleaseSurroundings& surroundings) {
  const std::string& previous = surroundings.previous_directory;
  if (surroundings.is_rollback || contents.removed.empty() ||
      (previous.empty() ? contents.removed.size() < services.size()
                        : previous == surroundings.directory))
    return "";
  return fmt::format(
      "this removes {}{}. If it is another application, give it its own name with -p",
      shortened(join({contents.removed.begin(), contents.removed.end()}), 200),
      previous.empty() ? "" : ", and the project was last deployed from " + previous);
}

std::string hidden_route_risk(const model::ServiceSpec& before, const model::ServiceSpec& spec,
                              const ReleaseSurroundings& surroundings) {
  if (!surroundings.routes.empty() && publishes_web_port(spec) && !publishes_web_port(before))
    return fmt::format(
        "{} publishes port 80 or 443, so it takes the requests of all HTTP routes, such as those "
        "of {}. Give it the label dockherd.http instead",
        spec.key, surroundings.routes.begin()->second);
  if (!surroundings.web_port_holder.empty() && !publishes_web_port(spec) &&
      !routes_of_spec(spec).empty() && routes_of_spec(before).empty())
    return fmt::format(
        "{} publishes port 80 or 443, so it takes the requests for the HTTP routes of {}",
        surroundings.web_port_holder, spec.key);
  return "";
}

/// Adds the release's own routes and ports. A service does not hide its own routes.
ReleaseSurroundings with_own_services(ReleaseSurroundings surroundings,
                                      const ReleaseContents& contents) {
  for (const model::ReleaseService& service : contents.services) {
    if (publishes_web_port(service.spec)) {
      surroundings.web_port_holder = service.spec.key;
      continue;
    }
    for (const std::string& route : routes_of_spec(service.spec))
      surroundings.routes.emplace(route, service.spec.key);
  }
  return surroundings;
}

}  // namespace

bool publishes_web_port(const model::ServiceSpec& spec) {
  return std::ranges::any_of(spec.ports, [](const model::PortConfig& port) {
    return port.protocol == "tcp" && (port.published == 80 || port.published == 443);
  });
}

std::vector<std::string> routes_of_spec(const model::ServiceSpec& spec) {
  return model::read_web_names(spec.task_label(model::web_label));
}

Result<void> check_release(const std::string& project, const ReleaseContents& contents) {
  const auto lacks_label = [&project](const char* field, const std::string& name) {
    return bad_field(field, fmt::format("{} must have the label {}={}", shortened(name, 80),
                                        stack_label, project));
  };
  for (const auto& [key, file] : contents.files) {
    if (model::extension_text(file.labels, stack_label) != project)
      return lacks_label("files", key);
  }
  std::map<std::string, std::string> holders;
  for (const model::ReleaseService& service : contents.services) {
    const std::string& key = service.spec.key;
    if (service.spec.settings.is_one_off)
      return bad_field("services", key + " must not have the label " + model::one_off_extension);
    if (service.spec.project != project) return lacks_label("services", service.name());
    if (auto checked = check_dependencies_of(service.spec, contents); !checked) return checked;
    for (const std::string& part : exclusive_parts_of(service)) {
      if (const auto [other, is_new] = holders.emplace(part, key); !is_new)
        return bad_field("services",
                         fmt::format("{} and {} both have {}", other->second, key, part));
    }
    const auto secret = contents.files.find(
        secrets_prefix + std::string(trimmed(service.spec.task_label(auth_label))));
    if (secret == contents.files.end()) continue;
    if (const auto logins = read_logins(trust::from_base64(secret->second.data).value_or(""));
        !logins)
      return bad_field("files", fmt::format("{}: the secret {} {}", key, secret->second.name,
                                            logins.error().message));
  }
  return {};
}

std::vector<std::string> risks_of(const ReleaseContents& contents, const ObservedServices& services,
                                  const ReleaseSurroundings& surroundings) {
  std::vector<std::string> risks{other_project_risk(contents, services, surroundings)};
  const ReleaseSurroundings afterwards = with_own_services(surroundings, contents);
  for (const model::ReleaseService& service : contents.services) {
    const model::ServiceSpec before = services.contains(service.name())
                                          ? services.at(service.name()).record->spec
                                          : model::ServiceSpec();
    risks.push_back(model::shared_volume_risk(before, service.spec));
    risks.push_back(hidden_route_risk(before, service.spec, afterwards));
    const std::vector<std::string> known = routes_of_spec(before);
    for (const std::string& route : routes_of_spec(service.spec)) {
      const auto other = surroundings.routes.find(route);
      if (other != surroundings.routes.end() && !std::ranges::contains(known, route))
        risks.push_back(fmt::format("{} will get a share of the requests for {}, which {} serves",
                                    service.spec.key, route.substr(0, route.size() - 1),
                                    other->second));
    }
  }
  std::erase(risks, "");
  return risks;
}

}  // namespace dockherd::agent
