#include "agent/swarm/node_calls.hpp"

#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/store/agent_steps.hpp"
#include "agent/swarm/service_views.hpp"
#include "agent/swarm/swarm_filters.hpp"
#include "model/spec_shapes.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_node_label_bytes = 4'096;

std::string availability_of(const ServiceHost& host) {
  if (host.is_drained) return "drain";
  return host.is_schedulable ? "active" : "pause";
}

}  // namespace

ServiceHosts NodeCalls::nodes() {
  ServiceHosts hosts = hosts_.all();
  std::erase_if(hosts,
                [](const auto& each) { return each.second.presence == Presence::forgotten; });
  return hosts;
}

json NodeCalls::view_of(const ServiceHost& host, const SwarmRecord& swarm,
                        const std::string& leader) const {
  const SwarmNode node = swarm.nodes.contains(host.name) ? swarm.nodes.at(host.name) : SwarmNode();
  const std::vector<NodeId> agents = herd_.nodes.named(host.name);
  const NodeStatus status = agents.empty() ? NodeStatus() : *herd_.nodes.find(agents.front());
  const bool is_up = host.presence == Presence::up;
  json view = swarm_object(host.id, node.index, swarm.created, node.updated);
  view["Spec"] = {
      {"Labels", host.labels}, {"Role", "manager"}, {"Availability", availability_of(host)}};
  view["Description"] = {
      {"Hostname", host.name},
      {"Platform", {{"Architecture", host.architecture}, {"OS", host.system}}},
      {"Resources",
       {{"NanoCPUs", host.capacity.nano_cpus}, {"MemoryBytes", host.capacity.memory_bytes}}},
      {"Engine", {{"EngineVersion", status.docker_version}, {"Labels", host.engine_labels}}}};
  view["Status"] = {{"State", is_up ? "ready" : "down"}, {"Addr", host.address}};
  if (!is_up) {
    view["Status"]["Message"] = agents.empty()         ? "its agent does not answer"
                                : status.runs_services ? "its daemon does not answer"
                                                       : "its agent is too old for services";
  }
  view["ManagerStatus"] = {{"Reachability", is_up ? "reachable" : "unreachable"},
                           {"Addr", status.address}};
  if (host.name == leader) view["ManagerStatus"]["Leader"] = true;
  return view;
}

Result<SwarmAnswer> NodeCalls::list(const SwarmCall& call, const SwarmRecord& swarm) {
  const auto filters =
      SwarmFilters::read(call.query, {"id", "name", "label", "node.label", "role", "membership"});
  if (!filters) return filters.error();
  const std::string leader = hosts_.leader();
  json list = json::array();
  for (const auto& [name, host] : nodes()) {
    if (filters->shows(host.id, name, host.engine_labels) &&
        filters->has_labels("node.label", host.labels) && filters->equals("role", "manager") &&
        filters->equals("membership", "accepted"))
      list.push_back(view_of(host, swarm, leader));
  }
  return SwarmAnswer{200, std::move(list)};
}

asio::awaitable<Result<SwarmAnswer>> NodeCalls::act(std::string action, std::string hostname,
                                                    trust::Principal caller) {
  std::string request = dump_json({{"action", action}, {"hostname", hostname}});
  const ActionReply reply = co_await actions_.execute(std::move(request), std::move(caller), "");
  if (const auto answer = answer_in(reply.status, reply.body); !answer) co_return answer.error();
  co_return SwarmAnswer();
}

asio::awaitable<Result<SwarmAnswer>> NodeCalls::update(SwarmCall call, ServiceHost host) {
  const auto spec = model::shaped_node_spec(call.body);
  if (!spec) co_return spec.error();
  if (find_text(*spec, "Role") == "worker")
    co_return swarm_refusal(501, "all hosts of a herd are equal, and count as managers");
  const std::map<std::string, std::string> actions{
      {"active", "uncordon"}, {"pause", "cordon"}, {"drain", "drain"}};
  const std::string availability = find_text(*spec, "Availability");
  if (!actions.contains(availability))
    co_return bad_field("Availability", "Availability must be active, pause or drain");
  if (dump_json(member_at(*spec, {"Labels"})).size() > most_node_label_bytes)
    co_return bad_field("Labels", "Labels must have less than 4 KiB");
  const bool switches = availability != availability_of(host);
  if (switches && herd_.nodes.named(host.name).empty())
    co_return swarm_refusal(503,
                            "the agent of " + host.name +
                                " does not answer; \"docker node rm\" forgets a host that is gone");
  const std::int64_t now = wall_milliseconds(herd_.clock);
  const RecordEdit edit = [&](json& body) -> Result<void> {
    auto swarm = struct_from<SwarmRecord>(body, swarm_key);
    if (!swarm) return swarm.error();
    SwarmNode& node = swarm->nodes[host.name];
    const SwarmNode changed{node.index + 1, now, labels_in(member_at(*spec, {"Labels"})),
                            availability == "drain"};
    if (node.updated == now && node.labels == changed.labels)
      return {};  // An earlier try has counted.
    if (auto checked = call.check_version(node.index); !checked) return checked;
    node = changed;
    body.update(*swarm);
    return {};
  };
  if (auto written = co_await store_.change(swarm_key, edit); !written) co_return written.error();
  if (!switches) co_return SwarmAnswer();
  co_return co_await act(actions.at(availability), host.name, call.caller);
}

asio::awaitable<Result<SwarmAnswer>> NodeCalls::serve(SwarmCall call) {
  const auto swarm = store_.read<SwarmRecord>(swarm_key);
  if (!swarm) co_return swarm.error();
  if (call.is("GET", false)) co_return list(call, *swarm);
  const ServiceHosts hosts = nodes();
  const auto found = find_object(hosts, "node", call.name, [](const auto& each) {
    return IdAndName(each.second.id, each.first);
  });
  if (!found) co_return found.error();
  const ServiceHost& host = (*found)->second;
  if (call.is("GET", true)) co_return SwarmAnswer{200, view_of(host, *swarm, hosts_.leader())};
  if (call.is("POST", true, "update")) co_return co_await update(std::move(call), host);
  if (!call.is("DELETE", true)) co_return no_such_page();
  if (!herd_.nodes.named(host.name).empty())
    co_return Error(
        errc::bad_request,
        "node " + host.name + " is not down and can't be removed: use \"dockherd host rm\"");
  co_return co_await act("forget", host.name, call.caller);
}

}  // namespace dockherd::agent
