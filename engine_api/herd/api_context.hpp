// What the handlers of the Docker Engine API share, and one request as they see it.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/task_group.hpp"
#include "base/turns.hpp"
#include "docker_client/api_version.hpp"
#include "engine_api/herd/docker_routes.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "engine_api/herd/image_deliveries.hpp"
#include "http/upstream_pool.hpp"
#include "http_api/exchange.hpp"
#include "trust/user_book.hpp"

namespace dockherd::engine_api {

/// How long one host may take for calls that walk its disk: prunes, and sums of sizes.
inline constexpr std::chrono::minutes longest_walk{10};

struct ApiSettings {
  std::string daemon = "unix:///var/run/docker.sock";  ///< This host's, in UpstreamPool's form.
  NameStyle names = NameStyle::node_prefixed;          ///< How lists show names.
  std::chrono::milliseconds task_timeout{2'500};  ///< How long a host may take for a short call.
};

/// Called for each volume that the daemon has removed.
using VolumeRemoved = std::function<void(const std::string& volume)>;
/// `volume` is empty for a prune.
using BeforeVolumeRemoval =
    std::function<asio::awaitable<VolumeRemoved>(std::string volume, TimePoint deadline)>;

struct ApiRequest;
/// Returns what is to be called after the request.
using BeforeReleaseImage =
    std::function<asio::awaitable<std::function<void()>>(const ApiRequest& request)>;

class NodeCaller;
class SwarmPort;

/// Outlives every request.
struct ApiContext {
  ApiContext(HerdPort& herd_port, http::UpstreamPool& pool, Clock& time, TaskGroup& group,
             ApiSettings api_settings, Logger logger, const trust::UserBook* book = nullptr,
             NodeCaller* node_caller = nullptr, SwarmPort* services = nullptr)
      : herd(herd_port),
        upstreams(pool),
        clock(time),
        tasks(group),
        settings(std::move(api_settings)),
        log(std::move(logger)),
        users(book),
        turns(group.executor()),
        caller(node_caller),
        swarm(services) {}

  HerdPort& herd;
  http::UpstreamPool& upstreams;
  Clock& clock;
  TaskGroup& tasks;
  const ApiSettings settings;
  Logger log;
  const trust::UserBook* users;  ///< Null when the herd has no users.
  Turns turns;                   ///< Splits long work into pieces.
  NodeCaller* caller;            ///< When set, call_node() uses it and not `upstreams`.
  SwarmPort* swarm;              ///< Null: there are no services.
  /// Awaited before a call through the herd may remove a volume of this host; may be empty.
  BeforeVolumeRemoval before_volume_removal;
  /// Awaited before a pull or a tag, which may be for a release; may be empty.
  BeforeReleaseImage before_release_image;
  /// The same before this agent pulls an image that no host has.
  std::function<asio::awaitable<std::function<void()>>(std::string image)> before_own_pull;
  ImageDeliveries image_deliveries{clock};
  /// Saves what a container of this host has logged, if it is a task; may be empty.
  std::function<asio::awaitable<void>(std::string container)> log_keeper;

  /// To be awaited before a container of this host is removed.
  asio::awaitable<void> keep_log(std::string container) const {
    if (log_keeper) co_await log_keeper(std::move(container));
  }

  bool is_swarm() const;
  TimePoint task_deadline() const { return clock.now() + settings.task_timeout; }
  /// Calendar time, in nanoseconds since 1970.
  std::int64_t wall_nano() const {
    return std::chrono::duration_cast<std::chrono::nanoseconds>(clock.wall_now().time_since_epoch())
        .count();
  }
};

/// One request under way.
struct ApiRequest {
  ApiRequest(http_api::Exchange& open_exchange, DockerRoute found)
      : exchange(open_exchange), route(std::move(found)), query(parse_query(route.query)) {}

  http_api::Exchange& exchange;
  DockerRoute route;
  Query query;
  /// The caller is no admin: pass on only those parts that this program has understood.
  bool restricted = false;
  bool reworded = false;  ///< Pass on `query`, which was changed, not the received one.
  /// Only this user's things may be shown or changed. Empty: everybody's.
  std::string only_of;

  /// Whether the client has named this API version or a later one.
  bool speaks(docker_client::ApiVersion version) const {
    return docker_client::ApiVersion::parse(route.version) >= version;
  }

  /// The target to send to a daemon.
  std::string passed_target() const;
  /// Another path as a target with the client's API version: "/v1.41/containers/json?all=1".
  std::string target(std::string_view path, const Query& fields) const;
};

/// Names the host that a request is for. Its agent then acts itself and does not pass the request
/// on.
inline constexpr std::string_view node_header = "X-Dockherd-Node";

/// Adds a Warning header that names the hosts that are not in an answer, if any.
void add_warning(http::HeaderList& headers, const std::vector<std::string>& left_out);

/// The headers that dockerd gives every answer: Api-Version, Docker-Experimental, Ostype.
http::HeaderList own_headers(const HerdPort& herd, std::string_view content_type);

/// Answers with Docker's JSON for errors, {"message": "..."}.
asio::awaitable<void> answer_error(const ApiContext& context, http_api::Exchange& exchange,
                                   int status, std::string message);
/// The same for an Error. The message names `hostname` or, without it, the host in the error.
asio::awaitable<void> answer_error(const ApiContext& context, http_api::Exchange& exchange,
                                   const Error& error, std::string hostname = {});
/// Answers with JSON. `left_out` are hosts that are not in the answer; a Warning header names them.
asio::awaitable<void> answer_json(const ApiContext& context, http_api::Exchange& exchange,
                                  int status, std::string body,
                                  std::vector<std::string> left_out = {});

}  // namespace dockherd::engine_api
