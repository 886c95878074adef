#include "agent/store/agent_steps.hpp"

#include "agent/actions/replies.hpp"
#include "base/wakeup.hpp"

namespace dockherd::agent {

namespace {

struct Gathering {
  explicit Gathering(const asio::any_io_executor& executor) : news(executor) {}

  Wakeup news;
  StepAnswers answers;
  std::size_t open = 0;
};

asio::awaitable<void> gather_answer(std::shared_ptr<Gathering> all, std::string host,
                                    asio::awaitable<Result<json>> asking) {
  Result<json> answer = co_await std::move(asking);
  // For a moment a restarted agent is listed under both its old and its new id.
  if (answer || !all->answers.contains(host))
    all->answers.insert_or_assign(host, std::move(answer));
  --all->open;
  all->news.wake();
}

}  // namespace

std::vector<NodeId> working_agents(const Herd& herd) {
  std::vector<NodeId> agents;
  for (const auto& [node, status] : herd.nodes.nodes()) {
    if (status.is_after_0_1) agents.push_back(node);
  }
  return agents;
}

std::set<std::string> working_hosts(const Herd& herd) {
  std::set<std::string> hosts;
  for (const auto& [node, status] : herd.nodes.nodes()) {
    if (status.is_after_0_1 && status.daemon_up) hosts.insert(status.hostname);
  }
  return hosts;
}

Result<json> answer_in(int status, const std::string& body) {
  auto answer = parse_json(body);
  if (!answer || status < 400) return answer;
  Error error(code_of(body).value_or(errc::docker_refused), find_text(*answer, "error"));
  error.docker_status = status;
  return error;
}

asio::awaitable<Result<json>> ask_step(Herd& herd, NodeId node, std::string step, json body,
                                       Duration limit) {
  std::string action =
      dump_json(json{{"action", "work"}, {"step", step}, {"body", std::move(body)}});
  auto reply = co_await herd.bus.request(node, std::move(action), herd.clock.now() + limit);
  if (!reply) co_return reply.error();
  co_return answer_in(reply->status, reply->body);
}

asio::awaitable<StepAnswers> ask_hosts(Herd& herd, std::set<std::string> hosts, std::string step,
                                       json body, Duration limit,
                                       std::function<bool(const StepAnswers&)> enough) {
  const auto all = std::make_shared<Gathering>(herd.tasks.executor());
  for (const NodeId& node : working_agents(herd)) {
    std::string host = herd.hostname_of(node);
    if (!hosts.contains(host) || herd.tasks.closed()) continue;
    ++all->open;
    herd.tasks.spawn(step,
                     gather_answer(all, std::move(host), ask_step(herd, node, step, body, limit)));
  }
  while (all->open > 0 && !(enough && enough(all->answers))) co_await all->news.wait();
  co_return all->answers;
}

std::int64_t wall_seconds(const Herd& herd) {
  return std::chrono::duration_cast<std::chrono::seconds>(herd.clock.wall_now().time_since_epoch())
      .count();
}

}  // namespace dockherd::agent
