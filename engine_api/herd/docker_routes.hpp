// The Docker Engine API on one screen: which method and path is which call. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "docker_client/api_version.hpp"

namespace dockherd::engine_api {

/// Who answers a call, and how.
enum class Call {
  ping,
  version,
  info,
  any_daemon,  ///< Any daemon can answer, so this host's does.

  container,          ///< The daemon that has the container `name`.
  container_inspect,  ///< The same, with the herd's additions.
  container_rename,
  container_remove,
  container_hijack,  ///< Attach: the connection is taken over.
  container_exec,    ///< Creates an exec, whose id is remembered.
  commit,            ///< The container is in the query.
  exec,              ///< `name` is an exec id.
  exec_hijack,
  list_containers,
  create_container,
  prune,  ///< Every daemon; answers are added up.
  disk_usage,
  events,

  list_images,
  image,         ///< A host that has it answers.
  images_get,    ///< Several images, given in the query `names`.
  image_tag,     ///< Every host that has it.
  image_remove,  ///< The same.
  image_create,  ///< Pull or import: every schedulable host.
  image_load,
  image_copy,  ///< The herd's own: to the hosts that lack it.
  image_send,  ///< These three are between agents only.
  image_chain,
  image_layers,
  build,
  buildkit,  ///< The connection is taken over: BuildKit's own calls.

  list_networks,
  network_inspect,
  network_create,
  network_remove,
  network_connect,  ///< The host of the container in the body.
  list_volumes,
  volume_inspect,
  volume_create,
  volume_remove,
  volume_keep,
  volume_conflicts,

  swarm,  ///< Swarm mode's calls: the herd's services.

  no_plugin,    ///< 404: "docker inspect NAME" tries plugins last.
  not_offered,  ///< Calls that change plugins.
  unknown,      ///< Answered with 404, as dockerd does.
  wrong_method,
};

struct DockerRoute {
  Call call = Call::unknown;
  std::string version;  ///< "1.41"; empty when the path has none.
  std::string path;     ///< Without version and query, not decoded: "/containers/web/json".
  std::string name;     ///< What the path is about, decoded; may contain '/'.
  std::string rest;     ///< What follows the name: "/json".
  std::string query;    ///< Without '?'.
};

/// `target` as received (RFC 9112, 3.2).
DockerRoute find_docker_route(std::string_view method, std::string_view target);

/// The fields of a query, decoded, in their order.
using Query = std::vector<std::pair<std::string, std::string>>;
Query parse_query(std::string_view query);
std::string format_query(const Query& query);
/// The first value of a field.
std::optional<std::string> query_value(const Query& query, std::string_view key);
/// As Docker reads flags: absent, "", "0", "no", "false" and "none" are false.
bool query_flag(const Query& query, std::string_view key);

/// The target with "//", "." and ".." resolved in its path, as daemons want it; empty when there is
/// nothing to change.
std::string cleaned_target(std::string_view target);

/// "%2F" to "/". Invalid escapes stay.
std::string percent_decode(std::string_view text);

}  // namespace dockherd::engine_api
