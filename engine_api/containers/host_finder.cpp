#include "engine_api/containers/host_finder.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/route_labels.hpp"
#include "base/service_names.hpp"
#include "base/text.hpp"
#include "base/workload_names.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "engine_api/containers/fact_finder.hpp"
#include "engine_api/containers/fixed_addresses.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/needed_version.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "engine_api/networks/published_ports.hpp"
#include "engine_api/volumes/volume_contents.hpp"
#include "placement/data_places.hpp"
#include "placement/placement_reason.hpp"

namespace dockherd::engine_api {

namespace {

/// How long a create that looks at all containers waits for others that do the same.
constexpr std::chrono::minutes longest_wait{1};

Error too_many_creates() {
  return {errc::busy, "too many creates wait for their hosts to be found; try again soon"};
}

std::vector<std::string> ids_at(const std::vector<placement::HostFacts>& facts,
                                const std::vector<std::size_t>& places) {
  std::vector<std::string> ids;
  ids.reserve(places.size());
  for (const std::size_t place : places) ids.push_back(facts[place].id);
  return ids;
}

}  // namespace

asio::awaitable<Result<HostChoice>> HostFinder::find(placement::CreateRules rules, const json& body,
                                                     std::string only_of, Ties ties) {
  std::vector<std::string> networks = rules.networks;
  for (const std::string& network : networks) {
    if (!context_.herd.is_linked(network)) continue;
    (context_.herd.serves_names(network) ? rules.linked_networks : rules.nameless_networks)
        .insert(network);
  }
  if (ties == Ties::none) {
    rules.volumes.clear();
    rules.folders.clear();
    rules.networks.clear();
    rules.project.clear();
  }
  docker_client::Slots::Slot look;
  if (!container_filters(rules)) {
    look = co_await look_at_all_.acquire(context_.clock.now() + longest_wait);
    if (!look) co_return too_many_creates();
  }
  std::vector<placement::HostFacts> facts =
      co_await find_facts(context_, rules, std::move(only_of));
  HostChoice choice;
  choice.facts = std::move(facts);
  choice.rules = rules;
  docker_client::Slots::Slot turn;
  if (!rules.service.empty()) {
    turn = co_await place_copy_.acquire(context_.clock.now() + longest_wait);
    copies_.add_to(choice.facts, rules, context_.clock.now());
  }
  auto found = co_await check_with_data(choice);
  if (!found) co_return found.error();
  if (found->preferred.size() == 1) {
    copies_.note(rules, choice.facts[found->preferred.front()].id, context_.clock.now());
  }
  turn = {};
  if (found->fitting.empty()) {
    co_return Error(found->took_too_long ? errc::bad_request : errc::declined,
                    placement::no_host_text(*found));
  }
  choice.eligible = ids_at(choice.facts, found->fitting);
  choice.preferred = ids_at(choice.facts, found->preferred);
  if (!found->preferred.empty() && found->preferred.size() < found->fitting.size()) {
    choice.preference = placement::preference_of(rules);
  }
  if (!found->spare.empty() && choice.preferred.empty()) choice.preferred = choice.eligible;
  for (const std::size_t place : found->spare) choice.eligible.push_back(choice.facts[place].id);
  choice.refusals = std::move(found->refusals);
  leave_out_older(choice, body);
  // Without a body the caller only asks where the data is.
  if (!body.empty()) leave_out_full(choice);
  if (!rules.linked_networks.empty()) {
    prefer_linked_hosts(choice);
    if (!rules.has_own_rules()) co_await prefer_range(choice, fixed_addresses(body));
  }
  if (networks.empty()) {
    // In a large herd the containers take megabytes. Without networks, settle() needs only those
    // that have volumes.
    for (placement::HostFacts& host : choice.facts)
      std::erase_if(host.containers, [&rules](const auto& each) {
        return rules.volumes.empty() || each.volumes.empty();
      });
  } else {
    co_await bring_networks(choice, std::move(networks));
  }
  if (choice.eligible.empty()) {
    found->refusals = std::move(choice.refusals);
    co_return Error(errc::declined, placement::no_host_text(*found));
  }
  co_return choice;
}

asio::awaitable<Result<placement::FilterOutcome>> HostFinder::check_with_data(HostChoice& choice) {
  auto found = co_await check(choice.rules, choice.facts);
  if (!found || found->took_too_long) co_return found;
  if (placement::volumes_in_doubt(choice.rules, choice.facts, *found).empty()) co_return found;
  co_await weigh_volumes(context_, choice.facts, choice.rules.volumes);
  co_return co_await check(choice.rules, choice.facts);
}

asio::awaitable<std::vector<std::string>> HostFinder::settle(const HostChoice& choice,
                                                             std::string host) {
  placement::CreateRules rules = choice.rules;
  std::vector<std::string> warnings = placement::data_warnings(rules, choice.facts, host);
  const std::vector<HerdNode> nodes = context_.herd.nodes();
  std::set<std::string> fresh(rules.volumes.begin(), rules.volumes.end());
  for (const placement::DataPlaces& data : placement::places_of_data(rules, choice.facts)) {
    fresh.erase(data.name);
    const bool is_only_here = data.is_empty || (data.places.size() == 1 &&
                                                choice.facts[data.places.front()].name == host);
    if (data.is_folder || data.home == host || !is_only_here || (data.is_unsure && !data.is_empty))
      continue;
    std::vector<HerdNode> holders;
    placement::VolumeHome before;
    bool was_weighed = false;
    for (const HerdNode& node : nodes) {
      const auto facts = std::ranges::find(choice.facts, node.view.id, &placement::HostFacts::id);
      const bool has_it = facts != choice.facts.end() && facts->volumes.contains(data.name);
      if (has_it) before.take_newer(facts->volumes.at(data.name).home);
      was_weighed = was_weighed || (has_it && facts->volumes.at(data.name).has_data.has_value());
      if (has_it || node.view.name == host) holders.push_back(node);
    }
    if (was_weighed) co_await record_home(context_, std::move(holders), data.name, host, before);
  }
  std::vector<std::string> away;
  for (const LostHost& lost : context_.herd.lost_hosts()) away.push_back(lost.name);
  for (const placement::HostFacts& each : choice.facts) {
    if (each.is_silent) away.push_back(each.name);
  }
  if (away.empty()) fresh.clear();
  for (const std::string& folder : rules.folders) {
    const auto lacks = [&folder](const placement::HostFacts& each) {
      return each.is_silent || !each.daemon_up || each.missing_folders.contains(folder);
    };
    if (!std::ranges::all_of(choice.facts, lacks)) continue;
    if (!away.empty()) {
      warnings.push_back("the folder " + folder + " is new and empty; " + join(away) +
                         " did not answer, and may have it");
    } else if (!rules.project.empty()) {
      warnings.push_back("no host has " + folder +
                         ", so the container gets an empty folder. \"dockherd up\" copies the "
                         "files beside a Compose file to the hosts; docker compose does not");
    }
  }
  for (const std::string& volume : fresh)
    warnings.push_back("volume " + volume + " is new and empty; " + join(away) +
                       " did not answer, and may have one of that name");
  const auto node =
      std::ranges::find_if(nodes, [&host](const HerdNode& each) { return each.view.name == host; });
  if (node == nodes.end() || !node->links_networks) rules.linked_networks.clear();
  for (std::string& sentence : placement::out_of_reach(rules, choice.facts, host))
    warnings.push_back(std::move(sentence));
  co_return warnings;
}

/// `rules` and `facts` outlive it.
asio::awaitable<Result<placement::FilterOutcome>> HostFinder::check(
    const placement::CreateRules& rules, const std::vector<placement::HostFacts>& facts) {
  const auto place = checked_.try_acquire();
  if (!place) co_return too_many_creates();
  co_await context_.turns.next();
  placement::HostFilter filter(rules, facts);
  for (;;) {
    if (auto outcome = filter.go_on()) co_return *std::move(outcome);
    co_await context_.turns.next();
  }
}

/// Takes out the hosts whose daemons or agents would ignore a part of the body.
void HostFinder::leave_out_older(HostChoice& choice, const json& body) const {
  const auto require = [&](bool HerdNode::* ability, const std::string& what) {
    for (const HerdNode& node : context_.herd.nodes()) {
      if (node.*ability || std::erase(choice.eligible, node.view.id) == 0) continue;
      std::erase(choice.preferred, node.view.id);
      choice.refusals.push_back({node.view.name, "its agent is too old for " + what});
    }
  };
  const json& labels = member_at(body, {"Labels"});
  if (!find_text(labels, cluster_node_label).empty()) require(&HerdNode::is_after_0_1, "clusters");
  if (!find_text(labels, service_task_label).empty()) require(&HerdNode::runs_services, "services");
  if (find_text(labels, expose_label) == "private")
    require(&HerdNode::knows_exposure, std::string(expose_label) + "=private");
  // Older agents would serve the route without its options, to clients that are not allowed, too.
  for (const auto& [label, value] : labels_in(labels)) {
    if (label == auth_label || label == "dockherd.http.redirect-to" ||
        (label == "dockherd.http.port" && value.find('=') != value.npos))
      require(&HerdNode::knows_route_auth, label);
    if (label.starts_with("dockherd.http.")
            ? label != "dockherd.http.port"
            : label == "dockherd.http" && value.find('*') != value.npos)
      require(&HerdNode::runs_services, shortened(join({label, value}, "="), 80));
  }
  const auto needed = needed_version(body);
  if (!needed) return;
  for (const HerdNode& node : context_.herd.nodes()) {
    const auto spoken = docker_client::ApiVersion::parse(node.api_version);
    if (!spoken || *spoken >= needed->version) continue;
    if (std::erase(choice.eligible, node.view.id) == 0) continue;
    choice.refusals.push_back({node.view.name, needed->feature + " needs Docker API " +
                                                   needed->version.text() +
                                                   ", and its daemon speaks " + spoken->text()});
  }
}

/// Takes out the hosts whose disks are nearly full, unless the container can run nowhere else. It
/// may be the one that is to free some space.
void HostFinder::leave_out_full(HostChoice& choice) const {
  std::vector<HerdNode> full = context_.herd.nodes();
  std::erase_if(full, [&choice](const HerdNode& node) {
    return !node.is_disk_full || !std::ranges::contains(choice.eligible, node.view.id);
  });
  if (full.size() == choice.eligible.size()) return;
  for (const HerdNode& node : full) {
    std::erase(choice.eligible, node.view.id);
    std::erase(choice.preferred, node.view.id);
    choice.refusals.push_back({node.view.name, "its disk is nearly full"});
  }
}

/// Prefers the host in whose range the container's address is: its daemon then knows that the
/// address is taken.
asio::awaitable<void> HostFinder::prefer_range(HostChoice& choice,
                                               std::map<std::string, std::string> addresses) {
  std::erase_if(addresses, [&choice](const auto& address) {
    return !choice.rules.linked_networks.contains(address.first);
  });
  if (addresses.empty()) co_return;
  const auto hosts = co_await hosts_of_addresses(context_, std::move(addresses));
  for (const auto& [address, host] : hosts) {
    for (const HerdNode& node : context_.herd.nodes()) {
      if (node.view.name != host || !std::ranges::contains(choice.eligible, node.view.id)) continue;
      choice.preferred.assign(1, node.view.id);
      choice.preference = address + " is in its range";
    }
  }
}

/// A container is best on a host whose networks are connected with the others'.
void HostFinder::prefer_linked_hosts(HostChoice& choice) const {
  std::vector<std::string> linked;
  for (const HerdNode& node : context_.herd.nodes()) {
    const auto eligible = std::find(choice.eligible.begin(), choice.eligible.end(), node.view.id);
    if (node.links_networks && eligible != choice.eligible.end()) linked.push_back(node.view.id);
  }
  if (linked.empty() || linked.size() == choice.eligible.size()) return;
  std::erase_if(choice.preferred,
                [&linked](const std::string& id) { return !std::ranges::contains(linked, id); });
  if (!choice.preferred.empty()) return;
  choice.preferred = std::move(linked);
  choice.preference = "on a host with dockherd-net";
}

/// Creates the networks on hosts that have joined after the networks were created. A host that
/// cannot have them cannot have the container.
asio::awaitable<void> HostFinder::bring_networks(HostChoice& choice,
                                                 std::vector<std::string> networks) {
  std::vector<HerdNode> hosts = context_.herd.nodes();
  std::erase_if(hosts, [&choice](const HerdNode& host) {
    return !std::ranges::contains(choice.eligible, host.view.id);
  });
  const std::vector<HerdNode> asked = hosts;
  const auto failures = co_await ensure_networks(context_, std::move(hosts), std::move(networks));
  for (const HostAnswer& failure : failures) {
    for (const HerdNode& host : asked) {
      if (host.view.name == failure.hostname) std::erase(choice.eligible, host.view.id);
    }
    choice.refusals.push_back({failure.hostname, docker_client::error_message(failure.body)});
  }
}

}  // namespace dockherd::engine_api
