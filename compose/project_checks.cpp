#include "compose/project_checks.hpp"

#include <algorithm>
#include <map>

#include "base/json_path.hpp"
#include "base/route_labels.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "compose/project_defaults.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t most_services_of_a_project = 1'000;
constexpr const char* resource_kinds[] = {"networks", "volumes", "secrets", "configs"};

/// The keys of the top-level mapping `kind` that the service refers to.
std::set<std::string> references_of(const json& service, std::string_view kind) {
  std::set<std::string> keys;
  for (const auto& [key, each] : member_at(service, {kind}).items()) {
    if (kind == "networks") keys.insert(key);
    if (kind != "volumes" || find_text(each, "type") == "volume")
      keys.insert(find_text(each, "source"));
  }
  for (const json& each : member_at(service, {"build", kind}))
    keys.insert(find_text(each, "source"));
  keys.erase("");
  return keys;
}

/// What is wrong with the service's own keys, to follow its name; empty when nothing is.
std::string contradiction_in(const json& service) {
  if (find_text(service, "image").empty() && !service.contains("build") &&
      !service.contains("provider"))
    return " must have an image or a build";
  if (service.contains("network_mode") && !member_at(service, {"networks"}).empty())
    return " must not have both network_mode and networks";
  if (const json& build = member_at(service, {"build"});
      build.contains("dockerfile") && build.contains("dockerfile_inline"))
    return ".build must not have both dockerfile and dockerfile_inline";
  const json &scale = member_at(service, {"scale"}),
             &replicas = member_at(service, {"deploy", "replicas"});
  if (!scale.is_null() && !replicas.is_null() && scale != replicas)
    return " must not have different values for scale and deploy.replicas";
  const json& count = scale.is_null() ? replicas : scale;
  if (count.is_number() && count < 0) return " must have 0 or more replicas";
  if (count.is_number() && count > 1 && service.contains("container_name"))
    return " must not have a container_name and several replicas";
  if (const json& test = member_at(service, {"healthcheck", "test"});
      !test.empty() && test[0] != "CMD" && test[0] != "CMD-SHELL" && test[0] != "NONE")
    return ".healthcheck.test must begin with CMD, CMD-SHELL or NONE";
  for (const json& mount : member_at(service, {"volumes"})) {
    if (find_text(mount, "type").empty() || find_text(mount, "target").empty() ||
        (mount["type"] == "bind" && find_text(mount, "source").empty()))
      return ".volumes must each have a type and a target, and a bind mount a source";
  }
  return "";
}

/// The same for what it refers to.
std::string broken_reference_in(const json& service, const json& model,
                                const std::set<std::string>& disabled) {
  for (const char* kind : resource_kinds) {
    for (const std::string& key : references_of(service, kind)) {
      if (!member_at(model, {kind}).contains(key))
        return std::string(".") + kind + ": the top-level " + kind + " lack " + quote_json(key);
    }
  }
  for (const auto& [other, need] : member_at(service, {"depends_on"}).items()) {
    if (model["services"].contains(other)) continue;
    if (!disabled.contains(other)) return ".depends_on: there is no service " + quote_json(other);
    if (need["required"] == true) return ".depends_on: no active profile has " + quote_json(other);
  }
  return "";
}

Result<void> check_file_sources(const json& model) {
  for (const char* kind : {"secrets", "configs"}) {
    for (const auto& [key, file] : member_at(model, {kind}).items()) {
      const auto sources = file.count("file") + file.count("environment") + file.count("content");
      if (sources != 1 && member_at(file, {"external"}) != true)
        return Error(
            errc::bad_request,
            kind + ("." + key) + " must have one of file, environment, content and external");
    }
  }
  return {};
}

}  // namespace

std::set<std::string> disable_by_profiles(json& model, const std::set<std::string>& profiles) {
  std::set<std::string> disabled;
  for (const auto& [name, service] : member_at(model, {"services"}).items()) {
    const std::vector<std::string> own = strings_in(member_at(service, {"profiles"}));
    const auto is_active = [&profiles](const std::string& each) { return profiles.contains(each); };
    if (!own.empty() && !profiles.contains("*") && std::ranges::none_of(own, is_active))
      disabled.insert(name);
  }
  for (const std::string& name : disabled) model["services"].erase(name);
  return disabled;
}

Result<void> check_project(const json& model, const std::set<std::string>& disabled) {
  const json& services = member_at(model, {"services"});
  if (services.empty() || services.size() > most_services_of_a_project)
    return bad_field("services", disabled.empty() || !services.empty()
                                     ? "services must be a mapping of 1 to 1,000 services"
                                     : "all services have profiles: choose one with --profile");
  const std::vector<std::string> ordered = services_in_order(model);
  for (const auto& [name, service] : services.items()) {
    std::string fault = contradiction_in(service);
    if (name.empty() || !is_alphanumeric(name, "._-"))
      fault = R"( must be called by letters, digits, ".", "-" and "_")";
    if (fault.empty()) fault = broken_reference_in(service, model, disabled);
    if (fault.empty() && !std::ranges::contains(ordered, name))
      fault = ".depends_on leads into a circle";
    if (!fault.empty())
      return bad_field("services." + name, "services." + shortened(name, 80).append(fault));
  }
  return check_file_sources(model);
}

void drop_unused(json& model) {
  for (const char* kind : resource_kinds) {
    if (!model.contains(kind)) continue;
    std::set<std::string> used;
    for (const json& service : model["services"]) {
      used.merge(references_of(service, kind));
      if (std::string_view(kind) == "secrets") used.insert(auth_secret_of(service));
    }
    std::erase_if(model[kind].get_ref<json::object_t&>(),
                  [&used](const auto& each) { return !used.contains(each.first); });
  }
}

std::vector<std::string> services_in_order(const json& model) {
  const json& services = member_at(model, {"services"});
  std::map<std::string, std::size_t> waiting;
  std::multimap<std::string, std::string> dependents;
  std::vector<std::string> order;
  for (const auto& [name, service] : services.items()) {
    for (const auto& [other, need] : member_at(service, {"depends_on"}).items()) {
      if (!services.contains(other)) continue;
      ++waiting[name];
      dependents.emplace(other, name);
    }
    if (waiting[name] == 0) order.push_back(name);
  }
  for (std::size_t done = 0; done < order.size(); ++done) {
    for (auto [each, end] = dependents.equal_range(order[done]); each != end; ++each) {
      if (--waiting[each->second] == 0) order.push_back(each->second);
    }
  }
  return order;
}

std::set<std::string> with_dependencies(const json& model, const std::set<std::string>& keys) {
  std::vector<std::string> order = services_in_order(model);
  if (keys.empty()) return {order.begin(), order.end()};
  std::set<std::string> needed = keys;
  std::ranges::reverse(order);
  for (const std::string& key : order) {
    if (!needed.contains(key)) continue;
    for (const auto& [other, need] : member_at(model, {"services", key, "depends_on"}).items())
      needed.insert(other);
  }
  return needed;
}

std::string auth_secret_of(const json& service) {
  const std::string own = text_at(service, {"labels", auth_label});
  return own.empty() ? text_at(service, {"deploy", "labels", auth_label}) : own;
}

}  // namespace dockherd::compose
