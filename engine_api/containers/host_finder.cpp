#include "engine_api/containers/host_finder.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/work_names.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "engine_api/containers/fact_finder.hpp"
#include "engine_api/containers/fixed_addresses.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/needed_version.hpp"
#include "engine_api/networks/herd_networks.hpp"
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
    if (context_.herd.is_linked(network)) rules.linked_networks.insert(network);
  }
  if (ties == Ties::none) {
    rules.volumes.clear();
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
  choice.linked_networks = rules.linked_networks;
  docker_client::Slots::Slot turn;
  if (!rules.service.empty()) {
    turn = co_await place_copy_.acquire(context_.clock.now() + longest_wait);
    copies_.add_to(choice.facts, rules, context_.clock.now());
  }
  auto found = co_await judge(rules, choice.facts);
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
  if (!rules.linked_networks.empty()) {
    prefer_linked_hosts(choice);
    co_await keep_to_ranges(choice, fixed_addresses(body));
  }
  if (networks.empty()) {
    // The containers are needed later only to find those that its networks do not reach. In a large
    // herd they take megabytes, so a create without networks drops them.
    for (placement::HostFacts& host : choice.facts) host.containers.clear();
  } else {
    co_await bring_networks(choice, std::move(networks));
  }
  if (choice.eligible.empty()) {
    found->refusals = std::move(choice.refusals);
    co_return Error(errc::declined, placement::no_host_text(*found));
  }
  co_return choice;
}

/// `rules` and `facts` outlive it.
asio::awaitable<Result<placement::FilterOutcome>> HostFinder::judge(
    const placement::CreateRules& rules, const std::vector<placement::HostFacts>& facts) {
  const auto place = judged_.try_acquire();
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
  if (!find_text(member_at(body, {"Labels"}), cluster_node_label).empty()) {
    for (const HerdNode& node : context_.herd.nodes()) {
      if (node.is_after_0_1 || std::erase(choice.eligible, node.view.id) == 0) continue;
      std::erase(choice.preferred, node.view.id);
      choice.refusals.push_back({node.view.name, "its agent is too old for clusters"});
    }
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

/// Takes out the hosts that may not have the container's addresses.
asio::awaitable<void> HostFinder::keep_to_ranges(HostChoice& choice,
                                                 std::map<std::string, std::string> addresses) {
  std::erase_if(addresses, [&choice](const auto& address) {
    return !choice.linked_networks.contains(address.first);
  });
  if (addresses.empty()) co_return;
  const auto hosts = co_await hosts_of_addresses(context_, std::move(addresses));
  for (const auto& [address, host] : hosts) {
    for (const HerdNode& node : context_.herd.nodes()) {
      if (node.view.name == host || std::erase(choice.eligible, node.view.id) == 0) continue;
      std::erase(choice.preferred, node.view.id);
      std::string reason = address;
      reason.append(" is in the range of ").append(host);
      choice.refusals.push_back({node.view.name, std::move(reason)});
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
  std::erase_if(choice.preferred, [&linked](const std::string& id) {
    return std::find(linked.begin(), linked.end(), id) == linked.end();
  });
  if (!choice.preferred.empty()) return;
  choice.preferred = std::move(linked);
  choice.preference = "on a host with dockherd-net";
}

/// Creates the networks on hosts that have joined after the networks were made. A host that cannot
/// have them cannot have the container.
asio::awaitable<void> HostFinder::bring_networks(HostChoice& choice,
                                                 std::vector<std::string> networks) {
  std::vector<HerdNode> hosts = context_.herd.nodes();
  std::erase_if(hosts, [&choice](const HerdNode& host) {
    return std::find(choice.eligible.begin(), choice.eligible.end(), host.view.id) ==
           choice.eligible.end();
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
