#include "agent/store/split_guard.hpp"

#include "agent/state/reschedule_rules.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/contains.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

std::vector<std::string> present_hostnames(const Herd& herd) {
  std::vector<std::string> names;
  for (const auto& [node, status] : herd.nodes.nodes()) names.push_back(status.hostname);
  return names;
}

std::vector<std::string> lost_hostnames(const Herd& herd) {
  std::vector<std::string> names;
  for (const LostNode& host : herd.nodes.lost(herd.clock.now())) names.push_back(host.hostname);
  return names;
}

std::string with_advice_to_forget(const std::vector<std::string>& lost) {
  return shortened(join(lost), 200) + " (\"dockherd forget\" those that are gone for good)";
}

/// Waits until most hosts have answered, or until the silent ones are known to be lost.
asio::awaitable<void> probe_for_split(Herd& herd) {
  const std::vector<std::string> present = present_hostnames(herd);
  const std::size_t herd_size = present.size() + lost_hostnames(herd).size();
  if (herd_size <= replicas_of_a_record) co_return;  // The write itself needs most hosts.
  const std::function is_majority = [herd_size](const StepAnswers& answers) {
    const auto answered = std::ranges::count_if(
        answers, [](const auto& each) { return static_cast<bool>(each.second); });
    return 2 * static_cast<std::size_t>(answered) > herd_size;
  };
  const std::set<std::string> hosts(present.begin(), present.end());
  const json body = json::object();
  co_await ask_hosts(herd, hosts, "time", body, herd.settings.task_timeout, is_majority);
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
    if (!contains(here, host) && !contains(lost, host) && !store.is_forgotten(host))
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
  if (store.find(key) == nullptr) co_await probe_for_split(herd);
  const RecordEdit guarded = [&](json& body) -> Result<void> {
    const bool existed = !body.is_null();
    if (auto edited = edit(body); !edited || existed || body.is_null()) return edited;
    return may_create(herd, store, key);
  };
  co_return co_await store.change(key, guarded);
}

}  // namespace dockherd::agent
