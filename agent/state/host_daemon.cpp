#include "agent/state/host_daemon.hpp"

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/run_both.hpp"
#include "base/tar_writer.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/host_failures.hpp"

namespace dockherd::agent {

namespace {

/// A stop waits for the container's grace time; other calls may walk the disk.
constexpr auto longest_change = limits::longest_grace + engine_api::longest_walk;
constexpr std::chrono::milliseconds presence_look{500};

/// A host's loss ends the connections to it, but not a try to connect.
asio::awaitable<void> until_it_has_left(const NodeTable& nodes, Clock& clock, NodeId host) {
  while (nodes.find(host) != nullptr) co_await clock.sleep_for(presence_look);
}

/// The entries of "Volumes" in a daemon's answer.
std::vector<json> volumes_in(std::string_view answer) {
  std::vector<json> volumes;
  for (const std::string_view entry : elements_in(slice_at(answer, {"Volumes"}))) {
    if (auto volume = parse_json(entry)) volumes.push_back(std::move(*volume));
  }
  return volumes;
}

asio::awaitable<void> keep_response(asio::awaitable<Result<http::WholeResponse>> call,
                                    Result<http::WholeResponse>& response) {
  response = co_await std::move(call);
}

}  // namespace

Error refusal_by(const std::string& host, http::WholeResponse response) {
  const engine_api::HostAnswer answer{host, response.status, std::move(response.body)};
  Error error(errc::docker_refused, host + ": " + engine_api::failure_of(answer).message);
  error.docker_status = answer.status;
  return error;
}

Error of_host(const std::string& host, Error error) {
  error.message = host + ": " + error.message;
  return error;
}

asio::awaitable<Result<std::string>> HostDaemon::call(std::string method, std::string target,
                                                      json body) const {
  engine_api::NodeCall request(std::move(method), std::move(target));
  if (!body.is_null()) request.body = dump_json(body);
  return call(std::move(request));
}

asio::awaitable<Result<std::string>> HostDaemon::call(engine_api::NodeCall request) const {
  const Duration limit = request.target.ends_with("/stop") ? Duration(longest_change)
                                                           : Duration(engine_api::longest_walk);
  auto calling = engine_api::call_node(*api_, node_, std::move(request), api_->clock.now() + limit);
  Result<http::WholeResponse> response = Error(errc::peer_lost, "its agent has left the herd");
  co_await until_one_ends(keep_response(std::move(calling), response),
                          until_it_has_left(*nodes_, api_->clock, id_of(node_)));
  if (!response) co_return of_host(name(), response.error());
  if (!response->ok()) co_return refusal_by(name(), std::move(*response));
  co_return std::move(response->body);
}

asio::awaitable<Result<std::string>> HostDaemon::get(std::string target) const {
  return call("GET", std::move(target), json());
}

asio::awaitable<Result<json>> HostDaemon::find(std::string target) const {
  const auto text = co_await get(std::move(target));
  if (text) co_return parse_json(*text);
  if (text.error().docker_status == 404) co_return json();
  co_return text.error();
}

asio::awaitable<Result<void>> HostDaemon::post(std::string target, json body) const {
  const auto answer = co_await call("POST", std::move(target), std::move(body));
  if (!answer) co_return answer.error();
  co_return Result<void>();
}

asio::awaitable<Result<void>> HostDaemon::import_program(std::string image, std::string file,
                                                         std::string_view program) const {
  engine_api::NodeCall request("POST", "/images/create?fromSrc=-&repo=" + image);
  request.content_type = "application/x-tar";
  request.body = archive_of({{file, std::string(program)}});
  const auto answer = co_await call(std::move(request));
  if (!answer) co_return answer.error();
  if (answer->find("errorDetail") == answer->npos) co_return Result<void>();
  co_return of_host(name(), Error(errc::declined, *answer));
}

asio::awaitable<Result<void>> HostDaemon::remove(std::string target) const {
  const auto answer = co_await call("DELETE", std::move(target), json());
  if (!answer && answer.error().docker_status != 404) co_return answer.error();
  co_return Result<void>();
}

asio::awaitable<Result<json>> HostDaemon::inspect_image(const std::string& image) const {
  return find("/images/" + docker_client::url_encode(image) + "/json");
}

asio::awaitable<Result<std::vector<json>>> HostDaemon::volumes_where(std::string filter,
                                                                     std::string value) const {
  const json filters{{filter, json::array({value})}};
  const auto list =
      co_await get("/volumes?filters=" + docker_client::url_encode(dump_json(filters)));
  if (!list && list.error().docker_status != 404) co_return list.error();
  co_return volumes_in(list ? *list : "");
}

asio::awaitable<Result<VolumeSizes>> HostDaemon::volume_sizes() const {
  const auto usage = co_await get("/system/df?type=volume");
  if (!usage) co_return usage.error();
  VolumeSizes sizes;
  for (const json& volume : volumes_in(*usage))
    sizes[find_text(volume, "Name")] = amount_at(volume, {"UsageData", "Size"});
  co_return sizes;
}

}  // namespace dockherd::agent
