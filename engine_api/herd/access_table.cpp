#include "engine_api/herd/access_table.hpp"

#include <algorithm>
#include "base/words.hpp"

namespace dockherd::engine_api {

namespace {

using enum Reach;

struct AccessEntry {
  Call call;
  std::string_view rest;  ///< The path after the name, or all of it without a name; "*": any.
  Reach viewer;
  Reach operator_;
};

constexpr AccessEntry reach_table[] = {
    {Call::ping, "*", all, all},
    {Call::version, "*", all, all},
    {Call::info, "*", all, all},
    {Call::disk_usage, "*", all, own},
    {Call::events, "*", all, own},
    {Call::any_daemon, "/auth", none, all},
    // Not for viewers: the search term can name a registry, and the daemon connects to any address
    // that is given there.
    {Call::any_daemon, "/images/search", none, all},
    {Call::any_daemon, "/json", none, all},

    {Call::list_containers, "*", all, own},
    {Call::create_container, "*", none, own},
    {Call::container_inspect, "*", all, own},
    {Call::container, "/top", all, own},
    {Call::container, "/logs", all, own},
    {Call::container, "/changes", all, own},
    {Call::container, "/stats", all, own},
    // The other calls about a container can read any file in it, or change it.
    {Call::container, "*", none, own},
    {Call::container_rename, "*", none, own},
    {Call::container_remove, "*", none, own},
    {Call::container_hijack, "*", none, own},
    {Call::container_exec, "*", none, own},
    {Call::exec, "*", none, own},
    {Call::exec_hijack, "*", none, own},

    {Call::list_images, "*", all, all},
    {Call::image, "/json", all, all},
    {Call::image, "/history", all, all},
    {Call::image, "/attestations", all, all},
    {Call::image_create, "*", none, own},  // Only pulls: access_guard refuses imports.
    // engine_api/images/own_images checks these.
    {Call::build, "*", none, own},
    {Call::commit, "*", none, own},
    {Call::image_tag, "*", none, own},
    {Call::image_remove, "*", none, own},

    {Call::list_networks, "*", all, own},
    {Call::network_inspect, "*", all, own},
    {Call::network_create, "*", none, own},
    {Call::network_remove, "*", none, own},
    {Call::network_connect, "*", none, own},
    {Call::list_volumes, "*", all, own},
    {Call::volume_inspect, "*", all, own},
    {Call::volume_create, "*", none, own},
    {Call::volume_remove, "*", none, own},

    {Call::volume_conflicts, "*", all, none},
    {Call::swarm, "*", all, all},  // SwarmPort checks the caller's rights.
    {Call::no_plugin, "*", all, all},
    {Call::not_offered, "*", all, all},  // The answer says so.
    {Call::unknown, "*", all, all},
    {Call::wrong_method, "*", all, all},
};

/// Of what viewers may call, these answer neither containers' variables nor their logs.
bool is_for_monitors(const DockerRoute& route) {
  constexpr Call calls[] = {Call::ping,         Call::version,          Call::info,
                            Call::disk_usage,   Call::events,           Call::list_containers,
                            Call::list_images,  Call::list_networks,    Call::network_inspect,
                            Call::list_volumes, Call::volume_conflicts, Call::swarm,
                            Call::no_plugin,    Call::not_offered,      Call::unknown,
                            Call::wrong_method};
  return std::ranges::contains(calls, route.call) ||
         (route.call == Call::container && route.rest == "/stats");
}

/// Whether a path has "..", "." or empty segments. It comes decoded, so "%2e%2F" is found, too.
bool has_odd_segments(const std::string& path) {
  std::string_view rest = path;
  if (rest.starts_with('/')) rest.remove_prefix(1);
  while (!rest.empty()) {
    const std::string_view segment = rest.substr(0, rest.find('/'));
    if (segment.empty() || segment == "." || segment == "..") return true;
    rest.remove_prefix(std::min(segment.size() + 1, rest.size()));
  }
  return path.ends_with('/') && path.size() > 1;
}

}  // namespace

Reach reach_of(trust::Role role, const DockerRoute& route) {
  if (role == trust::Role::admin) return Reach::all;
  const std::string& rest = route.rest.empty() ? route.path : route.rest;
  const auto* const entry = std::ranges::find_if(reach_table, [&](const AccessEntry& candidate) {
    return candidate.call == route.call && (candidate.rest == "*" || candidate.rest == rest);
  });
  if (entry == std::end(reach_table)) return Reach::none;
  if (role == trust::Role::monitor && !is_for_monitors(route)) return Reach::none;
  return role == trust::Role::operator_ ? entry->operator_ : entry->viewer;
}

bool is_plain_pull(const Query& query) {
  return !query_value(query, "fromImage").value_or("").empty() && !query_value(query, "fromSrc") &&
         !query_value(query, "changes") && !query_value(query, "repo");
}

std::optional<std::string> why_not_plain(const DockerRoute& route, std::string_view content_type) {
  if (!route.version.empty() && !docker_client::ApiVersion::parse(route.version)) {
    return "the API version in the path must look like v1.41";
  }
  // For Docker "/networks/" is the list of networks.
  if (route.path != "/networks/" && has_odd_segments(percent_decode(route.path))) {
    return "the path must not have empty segments, \".\" or \"..\"";
  }
  // Some daemons also split fields at a ";".
  if (route.query.contains(';')) return "the query must not have a \";\"";
  const std::string type = lower_case(content_type);
  // Daemons treat the fields of such a body like those of the query.
  if (type.find("x-www-form-urlencoded") != type.npos) {
    return "a body must not be of type application/x-www-form-urlencoded";
  }
  if (type.find("multipart/") != type.npos) return "a body must not be of a multipart type";
  return std::nullopt;
}

}  // namespace dockherd::engine_api
