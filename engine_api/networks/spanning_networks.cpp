#include "engine_api/networks/spanning_networks.hpp"

#include <algorithm>

#include "base/network_names.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "engine_api/networks/known_networks.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::milliseconds look_again{50};
/// A network is created within seconds, on many hosts at once.
constexpr std::chrono::seconds longest_making{60};
/// The agents connect a network when their daemons tell them of it, which takes milliseconds.
constexpr std::chrono::seconds longest_linking{2};
constexpr std::chrono::seconds longest_start{15};
constexpr int most_subnets_tried = 8;

asio::awaitable<KnownNetworks> networks_now(ApiContext& context, std::string name,
                                            std::uint32_t preferred_vni = 0) {
  NodeCall list("GET", "/networks");
  const std::vector<HerdNode> hosts = context.herd.nodes();
  const auto lists = co_await call_nodes(context, hosts, std::move(list), context.task_deadline());
  co_return read_networks(lists, name, hosts, preferred_vni);
}

/// How a network is to be created: with a span, or without one and a reason that its user should
/// know.
struct Plan {
  std::optional<NetworkSpan> span;
  std::string warning;
  bool chose_subnet = false;
};

std::string without_links(const std::vector<HerdNode>& hosts) {
  std::vector<std::string> names;
  for (const HerdNode& host : hosts)
    if (!host.links_networks) names.push_back(host.view.name);
  if (names.empty()) return "";
  return "without dockherd-net: " + join(names) +
         "; containers there do not reach those of other hosts";
}

Plan plan_network(const json& body, const std::vector<HerdNode>& hosts, KnownNetworks known,
                  std::int64_t moment) {
  Plan plan;
  const std::vector<std::string> names = names_of(hosts);
  if (!known.holders.empty()) {
    // Hosts that have joined later get the network that is there, whatever the body says.
    plan.span = std::move(known.span);
    if (plan.span && !add_ranges(*plan.span, names, names.size())) plan.span.reset();
    return plan;
  }
  const bool may_link =
      std::ranges::any_of(hosts, [](const HerdNode& host) { return host.links_networks; });
  if (!why_no_span(body).empty()) return plan;
  if (!may_link) {
    if (hosts.size() > 1) plan.warning = "the network is host-local: no host has dockherd-net";
    return plan;
  }
  auto span = plan_span(body, names, known.subnets);
  if (!span) {
    plan.warning = "the network is host-local: " + span.error().message;
    return plan;
  }
  span->vni = choose_vni(find_text(body, "Name"), moment, known.vnis);
  std::vector<std::int64_t> mtus;
  for (const HerdNode& host : hosts)
    if (host.links_networks) mtus.push_back(host.network_mtu);
  span->mtu = choose_mtu(body, mtus);
  plan.chose_subnet = !names_subnet(body);
  plan.span = std::move(*span);
  plan.warning = without_links(hosts);
  return plan;
}

void add_warning_to(HostAnswer& created, const std::string& warning) {
  auto answer = ObjectText::sliced(created.body);
  if (warning.empty() || created.status != 201 || !answer) return;
  answer->set("Warning", quote_json(warning));
  created.body = answer->text() + "\n";
}

/// Containers that are created next should find the network connected, and be placed accordingly.
asio::awaitable<void> wait_until_linked(ApiContext& context, std::string name) {
  const TimePoint deadline = context.clock.now() + longest_linking;
  while (context.herd.self().links_networks && !context.herd.is_linked(name) &&
         context.clock.now() < deadline) {
    co_await context.clock.sleep_for(std::chrono::milliseconds(5));
  }
}

/// The label decides which networks are connected, so nobody else may set it.
void remove_span_label(json& body, NodeCall& call) {
  json* labels = find_member(body, "Labels");
  if (labels == nullptr || !labels->is_object()) return;
  if (labels->erase(std::string(span_label)) > 0) call.body = dump_json(body);
}

std::function<std::string(const HerdNode&)> bodies_on_hosts(json body, NetworkSpan span) {
  return [body = std::move(body), span = std::move(span)](const HerdNode& host) {
    return dump_json(body_on_host(body, span, host.view.name));
  };
}

}  // namespace

asio::awaitable<void> wait_for_starting_agents(ApiContext& context) {
  const TimePoint deadline = context.clock.now() + longest_start;
  while (std::ranges::any_of(schedulable_hosts(context), &HerdNode::is_linking) &&
         context.clock.now() < deadline)
    co_await context.clock.sleep_for(look_again);
}

asio::awaitable<Result<NetworkClaim>> claim_network(ApiContext& context, std::string name) {
  if (name.empty()) co_return NetworkClaim();
  const TimePoint deadline = context.clock.now() + longest_making;
  for (;;) {
    auto claim = co_await context.herd.claim_network(name);
    if (claim) co_return *std::move(claim);
    if (context.clock.now() >= deadline) break;
    co_await context.clock.sleep_for(look_again);
  }
  Error busy(errc::docker_refused, "another request is creating the network " + name);
  busy.docker_status = 409;
  co_return busy;
}

asio::awaitable<HostAnswer> create_network(ApiContext& context, MakeOrder order, json body) {
  remove_span_label(body, order.call);
  const std::string name = find_text(body, "Name");
  std::vector<Subnet> refused;
  for (int tried = 1;; ++tried) {
    KnownNetworks known = co_await networks_now(context, name);
    known.subnets.insert(known.subnets.end(), refused.begin(), refused.end());
    Plan plan = plan_network(body, order.hosts, std::move(known), context.wall_nano());
    MakeOrder made = order;
    if (plan.span) made.call.body_on = bodies_on_hosts(body, *plan.span);
    HostAnswer answer = co_await create_on_all_hosts(context, std::move(made));
    // Another network may have got the subnet just now, or a host uses it in a way that only its
    // daemon knows of.
    const bool other_subnet =
        plan.chose_subnet && answer.status >= 400 && answer.body.contains("overlap");
    if (other_subnet && tried < most_subnets_tried) {
      const auto subnet = parse_subnet(find_text(plan.span->pools.front(), "Subnet"));
      if (subnet) refused.push_back(*subnet);
      continue;
    }
    add_warning_to(answer, plan.warning);
    if (answer.status == 201 && plan.span) co_await wait_until_linked(context, name);
    co_return answer;
  }
}

asio::awaitable<std::vector<HostAnswer>> extend_network(ApiContext& context,
                                                        std::vector<HerdNode> hosts,
                                                        std::string inspection, bool may_be_gone) {
  const auto body = parse_json(create_body_of(inspection, false));
  std::vector<HostAnswer> failures;
  if (!body) co_return failures;
  const std::string name = find_text(*body, "Name");
  KnownNetworks known = co_await networks_now(context, name, vni_in(inspection));
  // Somebody else may have made it meanwhile.
  std::erase_if(hosts,
                [&known](const HerdNode& host) { return known.holders.contains(host.view.name); });
  if (hosts.empty()) co_return failures;
  if (known.holders.empty() && may_be_gone) known.span = span_in(slice_at(inspection, {"Labels"}));
  const std::vector<std::string> names = names_of(hosts);
  const Result<void> added =
      known.span ? add_ranges(*known.span, names, context.herd.nodes().size()) : Result<void>();
  if (!known.span || !added) {
    const std::string why = known.span ? added.error().message : "the network is gone";
    for (const std::string& host : names) failures.push_back({host, 400, docker_message(why)});
    co_return failures;
  }
  NodeCall call("POST", "/networks/create");
  call.body_on = bodies_on_hosts(*body, *known.span);
  auto answers =
      co_await call_nodes(context, std::move(hosts), std::move(call), change_deadline(context));
  for (HostAnswer& answer : answers) {
    if (answer.status != 201 && answer.status != 409) failures.push_back(std::move(answer));
  }
  co_return failures;
}

}  // namespace dockherd::engine_api
