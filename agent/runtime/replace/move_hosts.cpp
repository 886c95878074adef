#include "agent/runtime/replace/move_hosts.hpp"

#include <algorithm>
#include "base/network_names.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "placement/scheduler.hpp"

namespace dockherd::agent {

namespace {

constexpr std::ptrdiff_t asked_for_room_at_once = 16;

asio::awaitable<void> keep_those_with_room(Herd& herd, const MovePlan& plan,
                                           std::vector<FittingHost>& hosts,
                                           placement::FilterOutcome& full) {
  json needs = plan.body.at("HostConfig");
  needs["Labels"] = plan.body.at("Labels");
  RoomForAction question;
  question.host_config = dump_json(needs);
  std::vector<NodeId> nodes;
  nodes.reserve(hosts.size());
  for (const FittingHost& host : hosts) nodes.push_back(id_of(host.node));
  const auto answers = co_await herd.bus.gather(std::move(nodes), encode_action(question),
                                                herd.clock.now() + herd.settings.task_timeout, true,
                                                bus::Lane::work);
  for (const auto& answer : answers) {
    const auto room = parse_json(answer.reply ? answer.reply->body : "");
    if (!room || member_at(*room, {"room"}) != 0) continue;
    full.refusals.push_back({herd.hostname_of(answer.node), find_text(*room, "reason")});
    std::erase_if(hosts,
                  [id = answer.node.hex()](const auto& host) { return host.node.view.id == id; });
  }
}

}  // namespace

asio::awaitable<Result<std::vector<FittingHost>>> MoveHosts::fitting_hosts(
    const MovePlan& plan, std::string named, const Arrivals& arrivals) const {
  const engine_api::HerdNode self = daemons_.hosts().self();
  if (plan.stays) co_return std::vector(1, FittingHost{self, true});
  if (named == self.view.name) co_return Error(errc::declined, "it is on " + named + " already");
  json body = plan.body;
  auto rules = placement::read_create_rules(body);
  if (!rules) co_return rules.error();
  rules->volumes.clear();  // The volumes move with it.
  rules->folders.clear();  // It has host folders only when the move is forced.
  const bool needs_links = std::ranges::any_of(
      rules->networks, [this](const auto& network) { return daemons_.hosts().is_linked(network); });
  std::string only_of = find_text(body["Labels"], trust::owner_label);
  if (herd_.is_admins(only_of)) only_of.clear();
  BulkPlan choice;
  const auto chosen = co_await chooser_.choose(choice, *std::move(rules), body, only_of,
                                               engine_api::Ties::volumes_and_networks);
  if (!chosen) co_return chosen.error();
  placement::FilterOutcome others;
  std::vector<FittingHost> hosts;
  for (engine_api::HerdNode& node : daemons_.hosts().nodes()) {
    const std::string name = node.view.name;
    const NodeId id = id_of(node);
    if (node.self || (!named.empty() && name != named)) continue;
    if (!choice.eligible->contains(id)) {
      others.refusals.push_back({name, choice.not_eligible[id]});
    } else if (node.facts.architecture != self.facts.architecture) {
      others.refusals.push_back({name, "its architecture is " + node.facts.architecture});
    } else if (needs_links && !node.links_networks) {
      others.refusals.push_back({name, "it has no dockherd-net"});
    } else {
      hosts.push_back({std::move(node), choice.preferred.empty() || choice.preferred.contains(id)});
    }
  }
  rank_hosts(hosts, herd_, arrivals, plan.name);
  for (auto next = hosts.begin(); next != hosts.end();) {
    std::vector<FittingHost> best(next,
                                  next + std::min(asked_for_room_at_once, hosts.end() - next));
    next += std::ssize(best);
    co_await keep_those_with_room(herd_, plan, best, others);
    if (!best.empty()) co_return best;
  }
  co_return Error(errc::declined, placement::no_host_text(others));
}

asio::awaitable<Result<std::vector<FittingHost>>> MoveHosts::for_group(
    const std::vector<MovePlan>& plans, std::string named, const Arrivals& arrivals) const {
  std::vector<std::vector<FittingHost>> of_each;
  for (const MovePlan& plan : plans) {
    auto hosts = co_await fitting_hosts(plan, named, arrivals);
    if (plans.size() == 1) co_return hosts;
    if (!hosts)
      co_return Error(errc::declined,
                      plan.name + ", which shares a volume: " + hosts.error().message);
    of_each.push_back(*std::move(hosts));
  }
  // Each list has only the best hosts. So the hosts of the shortest list are checked for the other
  // containers.
  const std::vector<FittingHost> candidates =
      *std::ranges::min_element(of_each, {}, [](const auto& each) { return each.size(); });
  std::vector<FittingHost> common;
  for (const FittingHost& host : candidates) {
    bool fits = true;
    for (std::size_t i = 0; fits && i < plans.size(); ++i) {
      if (std::ranges::any_of(of_each[i], [&host](const auto& each) {
            return each.node.view.id == host.node.view.id;
          }))
        continue;
      const auto there = co_await fitting_hosts(plans[i], host.node.view.name, arrivals);
      fits = there.has_value();
    }
    if (fits) common.push_back(host);
  }
  if (common.empty())
    co_return Error(errc::declined, "no host fits all the containers that share its volumes");
  co_return common;
}

std::vector<FittingHost> MoveHosts::for_volume(const std::string& named) const {
  std::vector<FittingHost> hosts;
  for (engine_api::HerdNode& node : daemons_.hosts().nodes()) {
    if (!node.self && node.schedulable && node.daemon_up && node.is_after_0_1 &&
        (named.empty() || node.view.name == named))
      hosts.push_back({std::move(node), true});
  }
  rank_hosts(hosts, herd_, Arrivals(), "");
  return hosts;
}

void rank_hosts(std::vector<FittingHost>& hosts, const Herd& herd, const Arrivals& arrivals,
                std::string_view container) {
  for (FittingHost& host : hosts) {
    const auto coming = arrivals.find(host.node.view.name);
    host.node.containers =
        herd.directory.count(id_of(host.node)) + (coming == arrivals.end() ? 0 : coming->second);
  }
  const auto replicas = herd.directory.replicas_of(container);
  std::ranges::stable_sort(hosts, {}, [&replicas](const FittingHost& host) {
    return placement::HostRank{!host.is_preferred, replicas.count(id_of(host.node)),
                               static_cast<std::int64_t>(host.node.containers)};
  });
}

void prefer_standbys(std::vector<FittingHost>& hosts, const StandbyPort& standbys,
                     const std::vector<std::string>& volumes) {
  const std::set<std::string> holders = standbys.hosts_with_copy(volumes);
  std::ranges::stable_sort(hosts, {}, [&holders](const FittingHost& host) {
    return std::pair(!host.is_preferred, !holders.contains(host.node.view.name));
  });
}

asio::awaitable<Result<void>> MoveHosts::share_networks() const {
  const HostDaemon own = daemons_.own();
  const auto list = co_await own.find("/networks");
  if (!list) co_return list.error();
  if (for_volume("").empty()) co_return Result<void>();
  for (const json& network : *list) {
    placement::CreateRules rules;
    rules.networks.push_back(find_text(network, "Name"));
    if (is_predefined_network(rules.networks.front())) continue;
    // Choosing hosts for a container creates its networks there, as a side effect.
    BulkPlan choice;
    const auto chosen = co_await chooser_.choose(choice, std::move(rules), json::object(), "",
                                                 engine_api::Ties::none);
    if (!chosen)
      co_return Error(errc::declined,
                      "the network " + find_text(network, "Name") + ": " + chosen.error().message);
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
