#include "engine_api/docker_service.hpp"

#include <boost/system/system_error.hpp>
#include <exception>

#include "base/cancellation.hpp"
#include "base/counted.hpp"
#include "base/json_reader.hpp"
#include "engine_api/herd/access_guard.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_scope.hpp"
#include "engine_api/images/image_copy.hpp"
#include "engine_api/images/image_spread.hpp"
#include "engine_api/images/missing_image.hpp"
#include "engine_api/images/own_images.hpp"
#include "engine_api/swarm/manager_calls.hpp"
#include "engine_api/swarm/swarm_calls.hpp"
#include "engine_api/volumes/volume_choice.hpp"

namespace dockherd::engine_api {

namespace {

constexpr docker_client::ApiVersion oldest_spoken{1, 24};
constexpr std::chrono::milliseconds removal_poll_interval{20};

bool reads_all_images(Call call) {
  return call == Call::build || call == Call::list_images || call == Call::disk_usage ||
         call == Call::image_layers;
}

/// A user's pull through the herd is among these, as `before_release_image` hears of that.
bool may_deliver_images(Call call, bool is_from_an_agent) {
  return call == Call::image_create || call == Call::image_chain ||
         (call == Call::image_load && is_from_an_agent);
}

}  // namespace

DockerService::DockerService(ApiContext& context)
    : context_(context),
      image_ids_(context_),
      containers_(context_, image_ids_),
      lists_(context_, image_ids_),
      hosts_(context_),
      inspections_(context_),
      creates_(context_, hosts_),
      images_(context_),
      layers_(context_),
      buildkit_(context_),
      builds_(context_, buildkit_),
      system_(context_),
      networks_(context_),
      volumes_(context_),
      recorder_(context_),
      events_(context_, recorder_) {}

asio::awaitable<void> DockerService::serve(http_api::Exchange& exchange) {
  std::string failure;
  try {
    co_await serve_unless_cancelled(exchange);
    co_return;
  } catch (const boost::system::system_error& error) {
    if (is_cancellation(error.code())) throw;
    failure = error.what();
  } catch (const std::exception& error) {
    failure = error.what();
  }
  context_.log->error("docker call failed error={}", failure);
  // An upload under way must stop reading from the client before the error is sent.
  co_await exchange.end_upload();
  if (exchange.unanswered()) {
    co_await answer_error(context_, exchange, 500, "the agent failed: " + failure);
  } else {
    exchange.break_off();
  }
}

asio::awaitable<void> DockerService::serve_unless_cancelled(http_api::Exchange& exchange) {
  ApiRequest request(exchange, find_docker_route(exchange.method(), exchange.target()));
  // Container paths stay as they are: lists show names as "/HOST/NAME", and clients may put such a
  // name into a path.
  const bool is_of_container = request.route.path.starts_with("/containers/");
  if (std::string cleaned = cleaned_target(exchange.target());
      !is_of_container && !cleaned.empty()) {
    http::HeaderList headers{{"Location", std::move(cleaned)}};
    co_await exchange.respond(301, std::move(headers), "");
    co_return;
  }
  if (const auto refused = version_refused(request.route))
    co_return co_await answer_error(context_, exchange, 400, *refused);
  if (exchange.method() == "OPTIONS") {  // As dockerd does, for any path.
    http::HeaderList headers = own_headers(context_.herd, "");
    co_await exchange.respond(200, std::move(headers), "");
    co_return;
  }
  if (!exchange.caller().principal.project.empty()) {
    if (const auto may = admit_project_token(request); !may)
      co_return co_await answer_error(context_, exchange, may.error());
  }
  const bool admitted = co_await admit(context_, request);
  if (!admitted) co_return;
  // The header counts only when another agent has sent the request.
  const std::string_view meant_for =
      exchange.caller().by_agent ? exchange.header(node_header) : std::string_view();
  if (!request.only_of.empty()) {
    const auto may = co_await admit_image_change(context_, request);
    if (!may) co_return co_await answer_error(context_, exchange, may.error());
  }
  std::optional<Counted> reader;
  if (reads_all_images(request.route.call)) {
    reader.emplace(removal_gate_.readers);
    while (removal_gate_.removals > 0) co_await context_.clock.sleep_for(removal_poll_interval);
  }
  std::optional<ImageDeliveries::UnderWay> delivery;
  if (may_deliver_images(request.route.call, !meant_for.empty()))
    delivery.emplace(context_.image_deliveries);
  if (exchange.caller().asks_a_manager && exchange.caller().principal.is_admin())
    co_return co_await dispatch_as_manager(request);
  if (meant_for.empty()) {
    co_await dispatch(request);
    co_return;
  }
  if (context_.herd.self().view.id == meant_for) {
    const bool admitted_here = co_await admit_here(context_, request);
    if (!admitted_here) co_return;
    co_await dispatch_here(request);
    co_return;
  }
  // An agent gets a new id when it restarts. The sender still used the old one.
  co_await answer_error(context_, exchange, 503, "this agent has restarted meanwhile; try again");
}

/// Why the client's API version is refused, in dockerd's words.
std::optional<std::string> DockerService::version_refused(const DockerRoute& route) const {
  auto asked = docker_client::ApiVersion::parse(route.version);
  if (!asked) asked = docker_client::ApiVersion::parse(route.version + ".0");
  if (!asked) return std::nullopt;
  const std::string newest = context_.herd.api_version();
  if (*asked > docker_client::ApiVersion::parse(newest)) {
    return "client version " + route.version + " is too new. Maximum supported API version is " +
           newest;
  }
  if (*asked < oldest_spoken) {
    return "client version " + route.version + " is too old. Minimum supported API version is " +
           oldest_spoken.text() + ", please upgrade your client to a newer version";
  }
  return std::nullopt;
}

asio::awaitable<void> DockerService::dispatch(ApiRequest& request) {
  switch (request.route.call) {
    case Call::ping:
      co_return co_await system_.ping(request);
    case Call::version:
      co_return co_await system_.version(request);
    case Call::info:
      co_return co_await system_.info(request);
    case Call::prune:
      co_return co_await system_.prune(request);
    case Call::disk_usage:
      co_return co_await system_.disk_usage(request);
    case Call::container:
    case Call::container_inspect:
    case Call::container_rename:
    case Call::container_remove:
    case Call::container_hijack:
    case Call::container_exec:
      co_return co_await containers_.serve(request);
    case Call::exec:
    case Call::exec_hijack:
      co_return co_await containers_.serve_exec(request);
    case Call::commit:
      co_return co_await containers_.commit(request);
    case Call::list_containers:
      co_return co_await lists_.serve(request);
    case Call::create_container:
      co_return co_await creates_.serve(request);
    case Call::events:
      co_return co_await events_.serve(request);
    case Call::no_plugin:
      co_return co_await answer_error(context_, request.exchange, 404,
                                      "plugin " + quote_json(request.route.name) + " not found");
    case Call::swarm:
      co_return co_await serve_swarm(context_, request);
    case Call::not_offered:
      co_return co_await answer_error(context_, request.exchange, 501,
                                      "dockherd does not manage plugins: install them on each host "
                                      "with its own docker command");
    case Call::image_send:
    case Call::image_chain:
    case Call::image_layers:
    case Call::wrong_method:
    case Call::unknown:
      co_return co_await answer_error(context_, request.exchange, 404, "page not found");
    case Call::image_create:
    case Call::image_tag:
      co_return co_await dispatch_pull_or_tag(request);
    default:
      co_return co_await dispatch_things(request);
  }
}

asio::awaitable<void> DockerService::dispatch_as_manager(ApiRequest& request) {
  if (is_for_own_daemon(request.route.call)) co_return co_await containers_.serve_here(request);
  if (request.route.call == Call::info) co_return co_await serve_manager_info(context_, request);
  if (request.route.call == Call::events)
    request.query.emplace_back(EventQuery::only_daemon, context_.herd.self().view.name);
  co_await dispatch(request);
}

asio::awaitable<void> DockerService::dispatch_pull_or_tag(ApiRequest& request) {
  const std::string image = query_value(request.query, "fromImage").value_or(""),
                    tag = query_value(request.query, "tag").value_or("");
  request.exchange.set_object_name(tag.empty() ? image : image + ":" + tag);
  std::function<void()> afterwards;
  if (context_.before_release_image) afterwards = co_await context_.before_release_image(request);
  co_await dispatch_things(request);
  if (afterwards) afterwards();
}

/// Calls about networks, volumes, images and builds, and those that any daemon can answer.
asio::awaitable<void> DockerService::dispatch_things(ApiRequest& request) {
  const bool is_of_one_host = co_await serve_at_host(context_, request);
  if (is_of_one_host) co_return;
  switch (request.route.call) {
    case Call::list_networks:
      co_return co_await networks_.list(request);
    case Call::network_inspect:
      co_return co_await networks_.inspect(request);
    case Call::network_create:
      co_return co_await networks_.create(request);
    case Call::network_remove:
      co_return co_await networks_.remove(request);
    case Call::network_connect:
      co_return co_await networks_.connect(request);
    case Call::list_volumes:
      co_return co_await volumes_.list(request);
    case Call::volume_inspect:
      co_return co_await volumes_.inspect(request);
    case Call::volume_create:
      co_return co_await volumes_.create(request);
    case Call::volume_remove:
      co_return co_await volumes_.remove(request);
    case Call::volume_keep:
      co_return co_await serve_keep_volume(context_, request);
    case Call::volume_conflicts:
      co_return co_await serve_volume_conflicts(context_, request);
    case Call::list_images:
      co_return co_await images_.list(request);
    case Call::image:
      co_return co_await images_.one(request);
    case Call::images_get:
      co_return co_await images_.several(request);
    case Call::image_tag:
      co_return co_await images_.tag(request);
    case Call::image_remove:
      co_return co_await images_.remove(request);
    case Call::image_create:
      if (query_value(request.query, "fromSrc")) co_return co_await builds_.serve(request);
      co_return co_await spread_image(context_, request);
    case Call::image_load:
      co_return co_await spread_image(context_, request);
    case Call::image_copy:
      co_return co_await serve_copy(context_, request);
    case Call::build:
      co_return co_await builds_.serve(request);
    case Call::buildkit:
      co_return co_await buildkit_.serve(request);
    default:
      co_return co_await containers_.serve_here(request);
  }
}

/// Answers a request that another agent has passed on to this host.
asio::awaitable<void> DockerService::dispatch_here(ApiRequest& request) {
  switch (request.route.call) {
    case Call::list_containers:
      co_return co_await lists_.serve_here(request);
    case Call::info:
      co_return co_await system_.info_here(request);
    case Call::prune:
      co_return co_await system_.prune_here(request);
    case Call::volume_remove:
      co_return co_await relay_to(context_, request.exchange, context_.herd.self(),
                                  request.passed_target());
    case Call::network_connect:
      co_return co_await networks_.connect_here(request);
    case Call::buildkit:
      co_return co_await buildkit_.serve_here(request);
    case Call::image_send:
      co_return co_await serve_send(context_, request);
    case Call::image_chain:
      co_return co_await serve_link(context_, request);
    case Call::image_layers:
      co_return co_await layers_.serve(request);
    case Call::events:
      if (request.exchange.header(kept_header).empty()) {
        co_return co_await containers_.serve_here(request);
      }
      co_return co_await events_.serve_kept(request);
    case Call::swarm:
    case Call::no_plugin:
    case Call::not_offered:
    case Call::unknown:
    case Call::wrong_method:
      co_return co_await dispatch(request);
    default:
      co_return co_await containers_.serve_here(request);
  }
}

}  // namespace dockherd::engine_api
