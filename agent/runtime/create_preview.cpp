#include "agent/runtime/create_preview.hpp"

#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

/// Entries by hostname.
using Rows = std::multimap<std::string, std::string>;

std::vector<std::string> texts_of(const Rows& rows) {
  std::vector<std::string> texts;
  for (const auto& [hostname, text] : rows) texts.push_back(text);
  return texts;
}

/// The HostConfig that each container asks for; without ports if these differ, as with "1808{n}".
json host_config_of_each(const BulkPlan& plan, const json& first) {
  const json* found = find_member(first, "HostConfig");
  if (found == nullptr || !found->is_object()) return json::object();
  json host_config = *found;
  TemplateVariables second = plan.variables;
  second.n = 2;
  const auto other = plan.instances > 1 ? plan.render(second) : Result<json>(first);
  constexpr std::string_view ports = "PortBindings";
  if (!other || member_at(host_config, {ports}) != member_at(*other, {"HostConfig", ports}))
    host_config.erase(std::string(ports));
  if (const json* labels = find_member(first, "Labels")) host_config["Labels"] = *labels;
  // With --net=host the exposed ports are the host's, too.
  if (const json* exposed = find_member(first, "ExposedPorts"); exposed != nullptr) {
    host_config["ExposedPorts"] = *exposed;
  }
  return host_config;
}

std::string refused_host(const std::string& hostname, const std::string& reason) {
  return "{\"dockerInstance\":" + quote_json(hostname) + ",\"reason\":" + quote_json(reason) + "}";
}

}  // namespace

std::vector<std::string> CreatePreview::taken_names(const BulkPlan& plan) const {
  std::vector<std::string> taken;
  // It is not known yet which container goes to which host.
  if (plan.overrides.name.contains("{hostname}")) return taken;
  TemplateVariables item = plan.variables;
  for (item.n = 1; item.n <= plan.instances; ++item.n) {
    const auto name = render_name(plan.overrides, item);
    if (name && name_conflict(herd_, *name)) taken.push_back(*name);
  }
  return taken;
}

asio::awaitable<Loads> CreatePreview::ask_for_room(const Loads& loads, const json& host_config,
                                                   std::uint32_t instances, Reasons& reasons) {
  RoomForAction question;
  question.host_config = dump_json(host_config);
  question.instances = instances;
  std::vector<NodeId> nodes;
  for (const auto& [node, load] : loads) nodes.push_back(node);
  const TimePoint deadline = herd_.clock.now() + herd_.settings.task_timeout;
  const auto answers =
      co_await herd_.bus.gather(std::move(nodes), encode_action(question), deadline);
  Loads room;
  for (const bus::GatheredReply& answer : answers) {
    std::size_t& taken = room[answer.node];
    if (!answer.reply) {
      reasons[answer.node] = answer.reply.error().message;
      continue;
    }
    taken = instances;
    // An agent that does not know this request accepts or declines when it is asked to create.
    if (answer.reply->status != 200) continue;
    const JsonReader reader(parse_json(answer.reply->body));
    reader.read("room", taken, 0, instances);
    if (const auto reason = reader.string("reason")) reasons[answer.node] = *reason;
  }
  co_return room;
}

/// Why some hosts get no containers, or no more: they have no room, may not have them, are
/// cordoned, or are lost.
std::vector<std::string> CreatePreview::refusals(const Placed& placed,
                                                 const Reasons& reasons) const {
  Rows rows;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    const auto reason = reasons.find(node);
    const bool is_asked = placed.shares.contains(node);
    if (reason != reasons.end() && (!is_asked || placed.refusing.contains(node))) {
      rows.emplace(status.hostname, refused_host(status.hostname, reason->second));
    } else if (!is_asked && !(status.schedulable && status.daemon_up)) {
      const std::string why = status.daemon_error.empty() ? "" : ": " + status.daemon_error;
      rows.emplace(status.hostname, refused_host(status.hostname, status.state() + why));
    }
  }
  for (const LostNode& lost : herd_.nodes.lost(herd_.clock.now())) {
    rows.emplace(lost.hostname, refused_host(lost.hostname, "lost: " + lost.reason));
  }
  return texts_of(rows);
}

asio::awaitable<ActionReply> CreatePreview::show(BulkPlan plan, json body) {
  const std::vector<std::string> taken = taken_names(plan);
  const auto free = static_cast<std::uint32_t>(plan.instances - taken.size());
  if (free == 0) {
    const Error conflict = name_conflict(herd_, taken.front()).value();
    co_return http_api::error_reply(shown_to(plan.caller, conflict));
  }
  const auto granted = co_await quotas_.would_grant(plan.caller, body, free);
  if (!granted) co_return http_api::error_reply(granted.error());
  const Loads loads = plan.wanted(herd_.schedulable_loads());
  if (loads.empty()) co_return http_api::error_reply(nowhere_to_go(herd_));
  Reasons reasons = plan.not_eligible;
  const json host_config = host_config_of_each(plan, body);
  const Loads room = co_await ask_for_room(loads, host_config, free, reasons);
  const Placed placed = herd_.settings.strategy == placement::Strategy::binpack
                            ? pack_within(free, loads, room)
                            : place_within(free, loads, room, herd_.random);
  Rows rows;
  for (const auto& [node, count] : placed.shares) {
    if (count == 0) continue;
    const std::string hostname = herd_.hostname_of(node);
    rows.emplace(hostname, "{\"dockerInstance\":" + quote_json(hostname) +
                               ",\"count\":" + std::to_string(count) +
                               ",\"containers_now\":" + std::to_string(loads.at(node)) + "}");
  }
  std::string answer = "{\"plan\":" + array_text(texts_of(rows)) +
                       ",\"refused\":" + array_text(refusals(placed, reasons));
  if (!taken.empty()) answer += ",\"names_taken\":" + dump_json(json(taken));
  co_return ActionReply(200, answer + ",\"summary\":{\"asked\":" + std::to_string(plan.instances) +
                                 ",\"placed\":" + std::to_string(free - placed.left) + "}}");
}

}  // namespace dockherd::agent
