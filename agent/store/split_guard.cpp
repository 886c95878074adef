#include "agent/store/split_guard.hpp"

#include <algorithm>

#include "agent/state/reschedule_rules.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

/// Each name once, although a restarted agent is listed under two ids for a moment.
std::vector<std::string> present_hostnames(const Herd& herd) {
  std::set<std::string> names;
  for (const auto& [node, status] : herd.nodes.nodes()) names.insert(status.hostname);
  return {names.begin(), names.end()};
}

std::vector<std::string> lost_hostnames(const Herd& herd) {
  std::vector<std::string> names;
  for (const LostNode& host : herd.nodes.lost(herd.clock.now())) names.push_back(host.hostname);
  return names;
}

std::string with_advice_to_forget(const std::vector<std::string>& lost) {
  return shortened(join(lost), 200) + " (\"dockherd forget\" those that are gone for good)";
}

/// An older agent does not know the step, but its refusal also shows that it can be reached.
bool has_replied(const StepAnswers::value_type& answer) {
  return answer.second || answer.second.error().docker_status != 0;
}

/// Fails if this agent would be on the smaller side once the hosts that do not answer are lost.
asio::awaitable<Result<void>> probe_for_split(Herd& herd) {
  const std::vector<std::string> present = present_hostnames(herd);
  const std::size_t herd_size = present.size() + lost_hostnames(herd).size();
  // In so small a herd, the write itself needs most hosts.
  if (herd_size <= replicas_of_a_record) co_return Result<void>();
  const std::function is_majority = [herd_size](const StepAnswers& answers) {
    return 2 * static_cast<std::size_t>(std::ranges::count_if(answers, has_replied)) > herd_size;
  };
  const std::set<std::string> hosts(present.begin(), present.end());
  const json body = json::object();
  const StepAnswers answers =
      co_await ask_hosts(herd, hosts, "time", body, herd.settings.task_timeout, is_majority);
  if (is_majority(answers) || std::ranges::all_of(answers, has_replied)) co_return Result<void>();

  std::vector<std::string> reached, silent = lost_hostnames(herd);
  for (std::string& host : present_hostnames(herd)) {
    const auto answer = answers.find(host);
    if (answer == answers.end()) continue;  // Too old to be asked, so it could be on either side.
    (has_replied(*answer) ? reached : silent).push_back(std::move(host));
  }
  if (may_reschedule(reached, silent)) co_return Result<void>();
  co_return Error(errc::declined, "too many hosts do not answer: " + shortened(join(silent), 200) +
                                      ". Check their network, and try again");
}

}  // namespace

bool is_on_larger_side(const Herd& herd, const Store& store, std::vector<std::string>& lost) {
  const std::vector<std::string> here = present_hostnames(herd);
  for (std::string& host : lost_hostnames(herd)) lost.push_back(std::move(host));
  // An agent that has restarted in a split knows of the other side only by its records.
  std::set<std::string> keepers;
  for (const Store::Version& record : store.all())
    keepers.insert(record->hosts.begin(), record->hosts.end());
  for (const std::string& host : keepers)
    if (!std::ranges::contains(here, host) && !std::ranges::contains(lost, host) &&
        !store.is_forgotten(host))
      lost.push_back(host);
  // The first of two hosts wins a tie, but not if it may have been forgotten while it was down.
  return (lost.empty() || store.has_met_a_peer()) && may_reschedule(here, lost);
}

Result<void> may_create_record(const Herd& herd, const Store& store, const std::string& key) {
  std::vector<std::string> lost;
  if (store.find(key) != nullptr || is_on_larger_side(herd, store, lost)) return {};
  return Error(errc::declined,
               "too many hosts are lost to create " + key + ": " + with_advice_to_forget(lost));
}

Result<void> may_create_workload(const Herd& herd, const Store& /*store*/,
                                 const std::string& /*key*/) {
  const std::vector<std::string> lost = lost_hostnames(herd);
  if (may_reschedule(present_hostnames(herd), lost)) return {};
  return Error(errc::declined, "too many hosts are lost: " + with_advice_to_forget(lost));
}

asio::awaitable<Result<void>> change_or_create(Herd& herd, Store& store, std::string key,
                                               RecordEdit edit,
                                               decltype(&may_create_record) may_create) {
  Result<void> probed;
  if (store.find(key) == nullptr) probed = co_await probe_for_split(herd);
  const RecordEdit guarded = [&](json& body) -> Result<void> {
    const bool existed = !body.is_null();
    if (auto edited = edit(body); !edited || existed || body.is_null()) return edited;
    if (auto may = may_create(herd, store, key); !may) return may;
    return probed;
  };
  co_return co_await store.change(key, guarded);
}

}  // namespace dockherd::agent
