#include "engine_api/herd/create_on_all_hosts.hpp"

#include <algorithm>

#include "docker_client/docker_codec.hpp"
#include "engine_api/herd/docker_error.hpp"

namespace dockherd::engine_api {

namespace {

/// Network drivers program the kernel's packet filters, and wait for each other while they do.
constexpr std::chrono::seconds longest_change{30};

bool made(const HostAnswer& answer) {
  return answer.status >= 200 && answer.status < 300;
}

HostAnswer named(const HostAnswer& answer, const std::string& addition) {
  std::string message = docker_client::error_message(answer.body);
  const std::string prefix = answer.hostname + ": ";
  if (!message.starts_with(prefix)) message.insert(0, prefix);
  return {answer.hostname, answer.status, docker_message(message + addition)};
}

/// Removes what was created according to `answers`. Returns the names of hosts where that failed.
asio::awaitable<std::vector<std::string>> undo_all(ApiContext& context, const MakeOrder& order,
                                                   const std::vector<HostAnswer>& answers) {
  std::vector<std::string> left;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!made(answers[i])) continue;
    auto call = order.undo(order.hosts[i], answers[i]);
    if (!call) continue;
    const auto response =
        co_await call_node(context, order.hosts[i], std::move(*call), change_deadline(context));
    if (!response || (!response->ok() && response->status != 404)) {
      left.push_back(order.hosts[i].view.name);
    }
  }
  co_return left;
}

}  // namespace

TimePoint change_deadline(const ApiContext& context) {
  return context.clock.now() + longest_change;
}

asio::awaitable<HostAnswer> create_on_all_hosts(ApiContext& context, MakeOrder order) {
  if (order.hosts.empty())
    co_return HostAnswer{"", 503, docker_message(std::string(no_schedulable_host))};
  const auto is_fine = [&order](const HostAnswer& answer) {
    return made(answer) || (order.conflict_means_there && answer.status == 409);
  };
  // Ask the first host alone. It finds what is wrong with the request before anything has been
  // created. And when two callers make the same thing at once, one of them comes second here.
  std::vector<HerdNode> first_host(order.hosts.begin(), order.hosts.begin() + 1);
  std::vector<HostAnswer> answers =
      co_await call_nodes(context, std::move(first_host), order.call, change_deadline(context));
  if (!is_fine(answers[0])) co_return answers[0];
  NodeCall call =
      order.for_others && made(answers[0]) ? order.for_others(order.call, answers[0]) : order.call;
  std::vector<HerdNode> others(order.hosts.begin() + 1, order.hosts.end());
  for (HostAnswer& answer :
       co_await call_nodes(context, std::move(others), std::move(call), change_deadline(context))) {
    answers.push_back(std::move(answer));
  }
  const auto failed = std::find_if_not(answers.begin(), answers.end(), is_fine);
  if (failed != answers.end()) {
    const std::vector<std::string> left = co_await undo_all(context, order, answers);
    std::string addition;
    for (const std::string& host : left) {
      addition += (addition.empty() ? "; could not be removed again from " : ", ") + host;
    }
    co_return named(*failed, addition);
  }
  const auto first = std::ranges::find_if(answers, made);
  co_return first == answers.end() ? answers[0] : *first;
}

HostAnswer removal_answer(std::vector<HostAnswer> answers) {
  // A 404 is no failure: somebody else has already removed the thing.
  std::size_t refused = 0;
  const HostAnswer* refusal = nullptr;
  for (const HostAnswer& answer : answers) {
    if (made(answer) || answer.status == 404) continue;
    if (refusal == nullptr) refusal = &answer;
    ++refused;
  }
  if (refusal == nullptr) return {"", 204, ""};
  const bool all_alike = std::ranges::all_of(answers, [&](const auto& answer) {
    return answer.status == refusal->status && answer.body == refusal->body;
  });
  if (all_alike) return *refusal;
  const std::size_t removed = answers.size() - refused;
  return named(*refusal, removed == 0 ? ""
                                      : " (removed from " + std::to_string(removed) + " of " +
                                            std::to_string(answers.size()) + " hosts)");
}

asio::awaitable<void> answer_by_own_daemon(ApiContext& context, http_api::Exchange& exchange,
                                           NodeCall call) {
  HostAnswer answer =
      co_await call_host(context, context.herd.self(), std::move(call), change_deadline(context));
  co_await answer_as(context, exchange, std::move(answer));
}

}  // namespace dockherd::engine_api
