#include "cli/projects/herd_facts.hpp"

#include "base/project_labels.hpp"
#include "base/swarm_paths.hpp"
#include "base/words.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/json_access.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

std::vector<std::string> away_hosts_in(const json& nodes) {
  std::vector<std::string> away;
  for (const json& node : list_member(nodes, "nodes")) {
    if (!text_member(node, "state").ends_with("the pool"))
      away.push_back(text_member(node, "hostname"));
  }
  return away;
}

Result<std::vector<std::string>> read_herd_facts(HerdClient& herd, const json& model,
                                                 compose::ProjectFacts& facts) {
  const auto caller = herd.action({{"action", "whoami"}});
  if (!caller) return caller.error();
  facts.user = text_member(*caller, "name");
  facts.is_operator = text_member(*caller, "role") == "operator";
  if (facts.is_operator) facts.image_prefix = lower_case(facts.user) + "/";
  if (const std::string project = text_member(*caller, "project"); !project.empty()) {
    if (project != find_text(model, "name"))
      return Error(errc::declined, "your token only deploys the project " + project + ": add -p " +
                                       project + " if that is intended");
    facts.image_prefix = project_images_prefix + project + "/";
  }
  const json& given = member(*caller, "quota");
  trust::Quota quota;
  if (given.contains("nano_cpus")) quota.nano_cpus = amount_at(given, {"nano_cpus"});
  if (given.contains("memory_bytes")) quota.memory_bytes = amount_at(given, {"memory_bytes"});
  facts.default_limits = compose::default_limits_of_project(quota, model);
  const auto nodes = herd.action({{"action", "list-nodes"}});
  if (!nodes) return nodes.error();
  facts.links_networks = facts.serves_ports = false;
  for (const json& node : list_member(*nodes, "nodes")) {
    const bool links = member(node, "links_networks") == true;
    facts.links_networks = facts.links_networks || links;
    facts.serves_ports = facts.serves_ports || (links && member(node, "serves_ports") != false);
  }
  const auto volumes = call_api(herd, "GET", "/volumes");
  if (!volumes) return volumes.error();
  for (const json& volume : list_member(*volumes, "Volumes"))
    facts.volumes.insert(text_member(volume, "Name"));
  return away_hosts_in(*nodes);
}

KnownObjects look_up_objects(HerdClient& herd, const json& model,
                             const compose::ProjectSpecs& specs) {
  std::set<std::string> images, networks;
  for (const json& service : model["services"]) {
    if (service.contains("image")) images.insert(find_text(service, "image"));
  }
  for (const json& body : specs.networks) networks.insert(find_text(body, "Name"));
  if (specs.external.contains("networks")) networks.merge(std::set(specs.external.at("networks")));
  const auto found = call_api(herd, "POST", std::string(lookup_path),
                              {{"images", images}, {"networks", networks}});
  KnownObjects known;
  if (!found) return known;
  for (const auto& [name, image] : member(*found, "images").items()) known.images[name] = image;
  for (const auto& [name, network] : member(*found, "networks").items())
    known.networks[name] = network;
  return known;
}

Result<json> look_at_network(HerdClient& herd, const std::string& name, const KnownObjects& known,
                             compose::ProjectFacts& facts) {
  auto network = known.networks.contains(name)
                     ? Result<json>(known.networks.at(name))
                     : call_api(herd, "GET", "/networks/" + docker_client::url_encode(name));
  if (!network && is_not_found(network.error())) return json();
  if (network) facts.networks[name] = network->contains("Ranges");
  return network;
}

Result<void> check_surroundings(HerdClient& herd, const std::string& project,
                                const compose::ProjectSpecs& specs, const KnownObjects& known,
                                compose::ProjectFacts& facts) {
  for (const auto& [kind, names] : specs.external) {
    const std::string subject = "the " + kind.substr(0, kind.size() - 1) + " ";
    for (const std::string& name : names) {
      if (kind == "volumes" && facts.volumes.contains(name)) continue;
      const auto found =
          kind == "networks"
              ? look_at_network(herd, name, known, facts)
              : call_api(herd, "GET", "/" + kind + "/" + docker_client::url_encode(name));
      if (!found && !is_not_found(found.error())) return found.error();
      if (!found || found->is_null())
        return Error(errc::not_found,
                     subject + name + " is external, and the herd does not have it");
    }
  }
  const auto others = call_api(
      herd, "GET",
      "/containers/json?" +
          with_labels({"com.docker.compose.project=" + project, "com.docker.compose.config-hash"}));
  if (!others) return others.error();
  if (others->empty()) return {};
  return Error(
      errc::declined,
      "docker compose runs containers of " + project +
          ". Remove them with \"docker compose down\": their named volumes are kept and reused");
}

}  // namespace dockherd::cli
