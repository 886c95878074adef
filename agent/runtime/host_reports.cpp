// The part of ActionExecutor that only reports: lists of this daemon, and what this host has.
#include <cmath>

#include "agent/actions/list_memory.hpp"
#include "agent/runtime/action_executor.hpp"
#include "base/json_reader.hpp"
#include "docker_client/docker_requests.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

constexpr std::string_view daemon_silent =
    "the Docker daemon has not answered since this agent started";

bool is_list(std::string_view body) {
  const auto begin = body.find_first_not_of(" \t\r\n");
  return begin != body.npos && body[begin] == '[' && is_json(body);
}

/// Round trips in milliseconds, by hostname, to agents that were measured lately. Even in a large
/// herd these are few enough for one row.
json round_trips(const Herd& herd) {
  constexpr std::chrono::minutes lately{10};
  json by_host = json::object();
  for (const bus::PeerInfo& peer : herd.bus.peers()) {
    const auto usual = peer.round_trips.usual(herd.clock.now() - lately);
    if (!usual || !peer.is_agent) continue;
    const std::chrono::duration<double, std::milli> way = *usual;
    by_host[herd.hostname_of(peer.id)] = std::round(way.count() * 1000) / 1000;
  }
  return by_host;
}

}  // namespace

asio::awaitable<ActionReply> ActionExecutor::list(ListAction wanted, TimePoint deadline) {
  auto narrowed = guard_.narrowed(std::move(wanted));
  if (!narrowed) co_return failure(narrowed.error());
  const ListAction action = std::move(*narrowed);
  if (!action.images && action.filters.empty()) {
    const bool asked = co_await wait_until_asked(deadline);
    if (!asked) co_return failure(Error(errc::timeout, std::string(daemon_silent)));
    const auto own = co_await watcher_.list(deadline);
    if (!own) co_return failure(own.error());
    if (action.known == own->tag) co_return ActionReply(unchanged_status, "{}");
    ActionReply reply(200, body_envelope(herd_.settings.hostname, *own->text));
    if (action.known) add_tag(reply.body, own->tag);
    co_return reply;
  }
  auto request = action.images
                     ? docker_client::list_images_request(false, action.filters, deadline)
                     : docker_client::list_containers_request(true, action.filters, deadline);
  auto response = co_await docker_.call(std::move(request));
  if (!response) co_return failure(response.error());
  if (!response->ok()) co_return docker_reply(herd_.settings.hostname, *response);
  if (!is_list(response->body)) {
    co_return failure(Error(errc::daemon_lost, "the daemon's answer is not a JSON list"));
  }
  response->body = with_instance(response->body, herd_.settings.hostname);
  co_return docker_reply(herd_.settings.hostname, *response);
}

asio::awaitable<ActionReply> ActionExecutor::has_image(HasImageAction action, TimePoint deadline) {
  const auto response =
      co_await docker_.call(docker_client::inspect_image_request(action.image, deadline));
  const bool has = response && response->ok();
  co_return ActionReply(200, has ? R"({"has_image":true})" : R"({"has_image":false})");
}

ActionReply ActionExecutor::room_for(const RoomForAction& action) const {
  const auto host_config = parse_json(action.host_config);
  if (!host_config) return http_api::error_reply(host_config.error());
  const Reservations::Room room = reservations_.room_for(*host_config, action.instances);
  json answer{{"room", room.containers}};
  if (room.reason) answer["reason"] = *room.reason;
  return {200, dump_json(answer)};
}

std::string ActionExecutor::node_info() const {
  const NodeStatus& status = *herd_.nodes.find(herd_.self());
  const auto& reserved = reservations_.totals();
  const auto uptime =
      std::chrono::duration_cast<std::chrono::seconds>(herd_.clock.now() - herd_.started);
  nlohmann::ordered_json row{{"hostname", status.hostname},
                             {"state", status.state()},
                             {"containers", herd_.directory.count(herd_.self())},
                             {"running", watcher_.running()},
                             {"cpus", status.cpus},
                             {"memory_bytes", status.memory_bytes},
                             {"promised_cpus", static_cast<double>(reserved.nano_cpus) / 1e9},
                             {"promised_memory_bytes", reserved.memory_bytes},
                             {"name_collision_count", herd_.name_collisions.standing().size()},
                             {"address", status.address},
                             {"docker_version", status.docker_version},
                             {"docker_api_version", status.docker_api_version},
                             {"operating_system", status.facts.operating_system},
                             {"kernel", status.facts.kernel_version},
                             {"agent_version", status.version},
                             {"uptime_seconds", uptime.count()},
                             {"in_pool", status.schedulable},
                             {"links_networks", !status.link_address.empty()},
                             {"under_way",
                              {{"tasks", herd_.tasks.size()},
                               {"served", herd_.bus.serving()},
                               {"awaited", herd_.bus.awaiting()}}},
                             {"round_trips", round_trips(herd_)},
                             {"endpoint", herd_.endpoint},
                             {"id", herd_.self().hex()}};
  if (!herd_.daemon_asked()) {
    row["error"] = std::string(daemon_silent);
  } else if (!status.daemon_up) {
    row["error"] = status.daemon_error;
  }
  if (!status.host_address.empty()) row["host_address"] = status.host_address;
  if (herd_.settings.is_meshed) row["tunnel"] = true;
  if (herd_.settings.has_private_ports) row["expose"] = "private";
  row["serves_ports"] = ingress_.is_open();
  if (!herd_.settings_sum.empty()) row["settings_sum"] = herd_.settings_sum;
  if (const json firewall = networks_.firewall(); !firewall.is_null()) row["firewall"] = firewall;
  if (!networks_.names_failure().empty()) row["names_error"] = networks_.names_failure();
  if (!networks_.unreached().empty()) row["networks_do_not_reach"] = networks_.unreached();
  if (!networks_.refusal().empty()) row["networks_error"] = networks_.refusal();
  if (const auto names = networks_.oversized(); !names.empty()) row["networks_without_mtu"] = names;
  if (const std::string why = ingress_.failure(); !why.empty()) row["ports_do_not_answer"] = why;
  const auto doubled = networks_.doubled_addresses();
  if (!doubled.empty()) row["doubled_addresses"] = doubled;
  const auto divided = networks_.directory().divided_networks(herd_.self());
  if (!divided.empty()) row["divided_networks"] = divided;
  if (status.insecure) row["warning"] = "insecure: listens beyond loopback without authentication";
  return row.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace dockherd::agent
