#include "agent/controllers/workloads/herd_networks.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "docker_client/docker_codec.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "engine_api/networks/network_calls.hpp"
#include "engine_api/networks/spanning_networks.hpp"
#include "engine_api/networks/subnet_checks.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

Error network_failure(const engine_api::HostAnswer& answer) {
  return {errc::declined,
          "its network cannot be created: " + docker_client::error_message(answer.body)};
}

asio::awaitable<Result<void>> provide_network_like(engine_api::ApiContext& api, json body,
                                                   std::string owner) {
  const std::string name = find_text(body, "Name");
  const std::vector here(1, api.herd.self());
  auto claim = co_await engine_api::claim_network(api, name);
  if (!claim) co_return claim.error();
  const auto search = co_await engine_api::find_network(api, name, engine_api::Query());
  std::string inspection;
  for (const engine_api::HostAnswer& answer : search.answers) {
    const auto network = parse_json(answer.body);
    if (answer.status != 200 || !network) continue;
    const auto its_owner = trust::owner_in(*network);
    if (!its_owner || its_owner->value_or("") != owner)
      co_return trust::forbidden("the network " + name + " is another user's");
    if (answer.hostname == here.front().view.name) co_return Result<void>();
    inspection = answer.body;
  }
  if (!inspection.empty()) {
    const auto failures = co_await engine_api::extend_network(api, here, inspection);
    if (!failures.empty()) co_return network_failure(failures.front());
    co_return Result<void>();
  }

  if (!owner.empty()) trust::set_owner(body, owner);
  engine_api::MakeOrder order(engine_api::NodeCall("POST", "/networks/create"));
  order.call.body = dump_json(body);
  order.hosts = engine_api::schedulable_hosts(api);
  if (!here.front().schedulable || !here.front().daemon_up) order.hosts.push_back(here.front());
  order.undo = [name](const engine_api::HerdNode&, const engine_api::HostAnswer&) {
    return engine_api::NodeCall("DELETE", "/networks/" + name);
  };
  const auto answer = co_await engine_api::create_network(api, std::move(order), std::move(body));
  if (answer.status != 201) co_return network_failure(answer);
  co_return Result<void>();
}

}  // namespace

asio::awaitable<Result<void>> provide_network(engine_api::ApiContext& api, std::string name,
                                              std::string owner) {
  return provide_network_like(
      api, {{"Name", std::move(name)}, {"CheckDuplicate", true}, {"Driver", "bridge"}},
      std::move(owner));
}

asio::awaitable<Result<void>> provide_network_for(engine_api::ApiContext& api,
                                                  trust::Principal caller, json body) {
  if (auto may = co_await engine_api::check_new_network(api, caller, body); !may) co_return may;
  engine_api::give_ipv6_subnet(body, api.herd.nodes());
  co_return co_await provide_network_like(api, std::move(body), caller.name);
}

asio::awaitable<bool> is_unknown_network(engine_api::ApiContext& api, std::string name) {
  const auto search = co_await engine_api::find_network(api, name, engine_api::Query());
  co_return !search.answers.empty() &&
      std::ranges::all_of(search.answers, [](const auto& answer) { return answer.status == 404; });
}

}  // namespace dockherd::agent
