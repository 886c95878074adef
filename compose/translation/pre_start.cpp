#include "compose/translation/pre_start.hpp"

#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t max_pre_start_steps = 20;

void inherit_keys(const json& from, json& to, std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    if (from.contains(key)) to[key] = from[key];
  }
}

/// It has the service's surroundings, but none of its names, ports and routes.
json service_of_step(const std::string& key, const json& service, const json& step) {
  json made{{precedes_mark, key},
            {"restart", "no"},
            {"volumes_from", json::array({key})},
            {"healthcheck", {{"disable", true}}},
            {"scale", std::min<std::int64_t>(replicas_in(service), 1)}};
  inherit_keys(service, made,
               {"environment", "secrets", "configs", "network_mode", "dns", "dns_opt", "dns_search",
                "extra_hosts", "tmpfs", "logging", "platform", "pull_policy", "cpus", "mem_limit"});
  for (const auto& [network, attachment] : member_at(service, {"networks"}).items())
    made["networks"][network] = json::object();
  if (const json& constraints = member_at(service, {"deploy", "placement", "constraints"});
      !constraints.empty())
    made["deploy"]["placement"]["constraints"] = constraints;
  if (const json& limits = member_at(service, {"deploy", "resources", "limits"}); !limits.empty())
    made["deploy"]["resources"]["limits"] = limits;
  for (const json* labels :
       {&member_at(service, {"labels"}), &member_at(service, {"deploy", "labels"})}) {
    if (labels->contains("dockherd.trust"))
      made["labels"]["dockherd.trust"] = (*labels)["dockherd.trust"];
  }
  if (!step.contains("image")) {
    made[image_source_mark] = key;
    inherit_keys(service, made, {"image", "user", "working_dir"});
  }
  inherit_keys(step, made, {"image", "command", "user", "privileged", "working_dir"});
  for (const auto& [name, value] : member_at(step, {"environment"}).items())
    made["environment"][name] = value;
  return made;
}

}  // namespace

Result<void> expand_pre_start(json& model) {
  json& services = model["services"];
  const json written = services;
  for (const auto& [key, service] : written.items()) {
    const json& steps = member_at(service, {"pre_start"});
    const auto refusal = [place = "services." + key + ".pre_start"](const std::string& what) {
      return bad_field(place, place + what);
    };
    if (steps.size() > max_pre_start_steps) return refusal(" must have up to 20 steps");
    json needs = member_at(service, {"depends_on"});
    for (std::size_t at = 0; at < steps.size(); ++at) {
      const std::string name = key + step_suffix + (at == 0 ? "" : std::to_string(at + 1));
      if (member_at(steps[at], {"per_replica"}) == true)
        return refusal(": per_replica must be false, as each step runs once for the whole service");
      if (services.contains(name))
        return refusal(" needs the name " + name + ", which another service has");
      services[name] = service_of_step(key, service, steps[at]);
      if (!needs.is_null()) services[name]["depends_on"] = needs;
      needs[name] = {{"condition", "service_completed_successfully"}, {"required", true}};
      services[key]["depends_on"] = needs;
    }
    services[key].erase("pre_start");
  }
  return {};
}

}  // namespace dockherd::compose
