#include "engine_api/networks/local_connect.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/object_text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/owner_lookup.hpp"
#include "placement/volume_home.hpp"
#include "trust/foreign_objects.hpp"

namespace dockherd::engine_api {

namespace {

asio::awaitable<json> inspect_own_container(ApiContext& context, std::string container) {
  NodeCall inspect("GET", "/containers/" + docker_client::url_encode(container) + "/json");
  const HostAnswer answer =
      co_await call_host(context, context.herd.self(), std::move(inspect), context.task_deadline());
  co_return json_or_null(answer.body);
}

asio::awaitable<HostAnswer> post_to_own_daemon(ApiContext& context, std::string target,
                                               const json& body) {
  NodeCall call("POST", std::move(target));
  call.body = dump_json(body);
  co_return co_await call_host(context, context.herd.self(), std::move(call),
                               context.task_deadline());
}

}  // namespace

asio::awaitable<Result<void>> check_network_owner(ApiContext& context, std::string network,
                                                  std::string container) {
  if (context.users == nullptr || !context.users->in_use()) co_return Result<void>();
  const json inspection = co_await inspect_own_container(context, std::move(container));
  const json& labels = member_at(inspection, {"Config", "Labels"});
  if (!labels.contains(placement::service_label) ||
      !context.users->is_admins(find_text(labels, trust::owner_label)))
    co_return Result<void>();
  const std::string owner =
      co_await thing_owner(context, "/networks/" + docker_client::url_encode(network));
  co_return trust::check_use(*context.users, labels_in(labels), {"network", network, owner});
}

asio::awaitable<void> take_service_alias(ApiContext& context, json& endpoint,
                                         std::string container) {
  json* aliases = find_member(endpoint, "Aliases");
  if (aliases == nullptr || !aliases->is_array() || aliases->empty()) co_return;
  const json inspection = co_await inspect_own_container(context, std::move(container));
  const json& service = member_at(inspection, {"Config", "Labels", placement::service_label});
  aliases->erase(std::remove(aliases->begin(), aliases->end(), service), aliases->end());
}

asio::awaitable<HostAnswer> apply_ignored_aliases(ApiContext& context, std::string network,
                                                  json body, HostAnswer answer) {
  const auto wanted = strings_in(member_at(body, {"EndpointConfig", "Aliases"}));
  if (wanted.empty() || !context.herd.is_linked(network)) co_return answer;
  const json inspection = co_await inspect_own_container(context, find_text(body, "Container"));
  const json& before = member_at(inspection, {"NetworkSettings", "Networks", network});
  const auto present = strings_in(member_at(before, {"Aliases"}));
  const auto is_present = [&present](const std::string& each) {
    return std::ranges::contains(present, each);
  };
  if (member_at(inspection, {"State", "Running"}) != false || before.is_null() ||
      std::ranges::all_of(wanted, is_present))
    co_return answer;
  const std::string path = "/networks/" + docker_client::url_encode(network);
  answer = co_await post_to_own_daemon(context, path + "/disconnect", body);
  if (answer.status != 200) co_return answer;
  answer = co_await post_to_own_daemon(context, path + "/connect", body);
  member_of(body, "EndpointConfig") = before;
  if (answer.status != 200) co_await post_to_own_daemon(context, path + "/connect", body);
  co_return answer;
}

}  // namespace dockherd::engine_api
