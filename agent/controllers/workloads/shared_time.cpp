#include "agent/controllers/workloads/shared_time.hpp"

#include <algorithm>

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

SharedTime shared_time_of(std::int64_t own, std::vector<std::int64_t> others) {
  others.push_back(own);
  std::ranges::sort(others);
  return {std::min(own, others[(others.size() - 1) / 2]), std::max(own, others[others.size() / 2])};
}

asio::awaitable<SharedTime> ask_time(Herd& herd, const Store& store, std::string key) {
  constexpr std::size_t most_clocks_asked = 4;
  std::set<std::string> hosts = store.last_of(key).all_hosts();
  std::erase_if(hosts, [&](const std::string& host) {
    return host == herd.settings.hostname || store.is_forgotten(host);
  });
  const bool has_other_hosts = !hosts.empty();
  for (const std::string& host : working_hosts(herd)) {
    if (hosts.size() < most_clocks_asked && host != herd.settings.hostname) hosts.insert(host);
  }
  const auto answers = co_await ask_hosts(herd, std::move(hosts), "time", json::object(),
                                          herd.settings.task_timeout);
  std::vector<std::int64_t> others;
  bool is_alone = true;
  for (const auto& [host, answer] : answers) {
    if (answer && answer->is_number_integer()) others.push_back(answer->get<std::int64_t>());
    // Agents of 0.2 do not know the step.
    is_alone = is_alone && !answer && answer.error().code != errc::bad_request;
  }
  SharedTime time = shared_time_of(wall_seconds(herd), std::move(others));
  if (has_other_hosts && is_alone) time.earliest = 0;
  co_return time;
}

}  // namespace dockherd::agent
