#include "agent/history/history_answers.hpp"

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

asio::awaitable<HistoryAnswers> ask_for_history(Herd& herd, std::set<std::string> hosts,
                                                std::string step, json body) {
  StepAnswers answers = co_await ask_hosts(herd, hosts, std::move(step), std::move(body),
                                           2 * herd.settings.task_timeout);
  HistoryAnswers gathered;
  for (const std::string& host : hosts) {
    const auto answer = answers.find(host);
    if (answer == answers.end()) {
      if (herd.nodes.named(host).empty()) gathered.missing.push_back(host);
    } else if (answer->second) {
      gathered.answers.push_back(*std::move(answer->second));
    } else if (answer->second.error().docker_status != 400) {
      gathered.missing.push_back(host);
    }
  }
  co_return gathered;
}

std::set<std::string> all_hostnames(const Herd& herd) {
  std::set<std::string> hosts;
  for (const auto& [node, status] : herd.nodes.nodes()) hosts.insert(status.hostname);
  for (const LostNode& lost : herd.nodes.missing(herd.listed_hosts, herd.clock.now()))
    hosts.insert(lost.hostname);
  return hosts;
}

}  // namespace dockherd::agent
