#include "agent/moving/move_hosts.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

constexpr std::ptrdiff_t asked_for_room_at_once = 16;

asio::awaitable<void> keep_those_with_room(const MoveParts& parts, const MovePlan& plan,
                                           std::vector<FittingHost>& hosts,
                                           placement::FilterOutcome& full) {
  json needs = plan.body.at("HostConfig");
  needs["Labels"] = plan.body.at("Labels");
  RoomForVerb question;
  question.host_config = dump_json(needs);
  std::vector<NodeId> nodes;
  nodes.reserve(hosts.size());
  for (const FittingHost& host : hosts) nodes.push_back(id_of(host.node));
  Herd& herd = parts.herd;
  const auto answers = co_await herd.bus.gather(std::move(nodes), encode_verb(question),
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

asio::awaitable<Result<std::vector<FittingHost>>> fitting_hosts(const MoveParts& parts,
                                                                const MovePlan& plan,
                                                                std::string named,
                                                                const Arrivals& arrivals) {
  const engine_api::HerdNode self = parts.hosts.self();
  if (plan.stays) co_return std::vector(1, FittingHost{self, true});
  if (named == self.view.name) co_return Error(errc::declined, "it is on " + named + " already");
  json body = plan.body;
  auto rules = placement::read_create_rules(body);
  if (!rules) co_return rules.error();
  rules->volumes.clear();  // They go along.
  const bool needs_links =
      std::any_of(rules->networks.begin(), rules->networks.end(),
                  [&parts](const auto& network) { return parts.hosts.is_linked(network); });
  std::string only_of = find_text(body["Labels"], trust::owner_label);
  if (parts.herd.is_admins(only_of)) only_of.clear();
  BulkPlan choice;
  const auto chosen = co_await parts.chooser.choose(choice, *std::move(rules), body, only_of,
                                                    engine_api::Ties::volumes_and_networks);
  if (!chosen) co_return chosen.error();
  placement::FilterOutcome others;
  std::vector<FittingHost> hosts;
  for (engine_api::HerdNode& node : parts.hosts.nodes()) {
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
  rank_hosts(hosts, parts.herd, arrivals);
  for (auto next = hosts.begin(); next != hosts.end();) {
    std::vector<FittingHost> best(next,
                                  next + std::min(asked_for_room_at_once, hosts.end() - next));
    next += std::ssize(best);
    co_await keep_those_with_room(parts, plan, best, others);
    if (!best.empty()) co_return best;
  }
  co_return Error(errc::declined, placement::no_host_text(others));
}

void rank_hosts(std::vector<FittingHost>& hosts, const Herd& herd, const Arrivals& arrivals) {
  for (FittingHost& host : hosts) {
    const auto coming = arrivals.find(host.node.view.name);
    host.node.containers =
        herd.directory.count(id_of(host.node)) + (coming == arrivals.end() ? 0 : coming->second);
  }
  const auto rank = [](const FittingHost& host) {
    return std::pair(!host.is_preferred, host.node.containers);
  };
  std::stable_sort(hosts.begin(), hosts.end(),
                   [&rank](const auto& a, const auto& b) { return rank(a) < rank(b); });
}

}  // namespace dockherd::agent
