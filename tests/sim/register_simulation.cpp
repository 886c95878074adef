#include "tests/sim/register_simulation.hpp"

#include <boost/asio/co_spawn.hpp>

#include "agent/store/store.hpp"

namespace dockherd::sim {

RegisterSimulation::RegisterSimulation(std::uint64_t seed, int hosts, Duration replaced_after)
    : world(seed) {
  world.on_replica = std::bind_front(&RegisterSimulation::note_stored, this);
  for (; hosts > 0; --hosts) {
    world.add_host([replaced_after](agent::NodeSettings& settings) {
      settings.lost_task_after =
          std::chrono::duration_cast<std::chrono::milliseconds>(replaced_after);
    });
  }
  world.time.run_for(std::chrono::seconds(5));
}

/// Two versions under one stamp do harm only in rare orders of events, so they are looked for
/// directly.
void RegisterSimulation::note_stored(const SimHost& host, const json& copy) {
  const auto record = copy.at("card").get<agent::Record>();
  world.trace(host.hostname() + " stores " + copy.dump());
  if (record.key.empty()) return;
  const std::size_t body = std::hash<json>()(record.body);
  const auto [known, is_new] = stored_.emplace(std::pair(record.key, record.stamp), body);
  if (known->second != body) complain(record.key + ": two versions have one stamp");
  host_changes += is_new && !record.former.empty();
}

asio::awaitable<void> RegisterSimulation::operate(agent::Store& writer, std::string key, int number,
                                                  Change change) {
  const agent::RecordEdit edit = [&](json& body) -> Result<void> {
    if (body.is_null() && change != Change::create) return Error(errc::not_found, "it is absent");
    auto list = body.is_null() ? std::vector<int>() : body.at("list").get<std::vector<int>>();
    histories_[key].operations[number].read = list;
    list.push_back(number);
    body = change == Change::remove ? json() : json{{"list", list}};
    return {};
  };
  // Other agents hear later of a change that is not urgent.
  const bool is_urgent = change == Change::create || world.random.chance(0.3);
  Result<void> outcome = co_await writer.try_change(key, edit, is_urgent);
  if (outcome) histories_[key].operations[number].acknowledged = ++moment_;
  world.trace(fmt::format("{} ends: {}", number, outcome ? "ok" : outcome.error().message));
  acknowledged += outcome.has_value();
  outcomes_.emplace(number, std::move(outcome));
}

int RegisterSimulation::begin(SimHost& host, const std::string& key, Change change) {
  const int number = ++last_number_;
  histories_[key].operations[number] = {change == Change::remove, ++moment_};
  world.trace(fmt::format("{} begins on {} for {}", number, host.hostname(), key));
  asio::co_spawn(host.process().executor(),
                 operate(host.process().node().store(), key, number, change),
                 [](const std::exception_ptr& failure) {
                   if (failure) std::rethrow_exception(failure);
                 });
  world.time.touch_all();
  return number;
}

bool RegisterSimulation::complete(SimHost& host, const std::string& key, Change change) {
  for (int tries = 0; tries < 5; ++tries) {
    const int number = begin(host, key, change);
    const auto has_ended = [&] { return outcomes_.contains(number); };
    if (!world.time.run_until(has_ended, world.time.now() + std::chrono::minutes(1))) break;
    const Result<void>& outcome = outcomes_.at(number);
    if (outcome || outcome.error().code == errc::not_found) return outcome.has_value();
    world.time.run_for(std::chrono::seconds(1));
  }
  return false;
}

void RegisterSimulation::read_everywhere(const std::string& key) {
  for (const auto& host : world.hosts) {
    if (!host->alive() || complete(*host, key, Change::append)) continue;
    const auto outcome = outcomes_.find(last_number_);
    if (outcome == outcomes_.end()) {
      complain(fmt::format("{}: {} does not answer", key, host->hostname()));
    } else if (outcome->second.error().code != errc::not_found) {
      complain(
          fmt::format("{} cannot write {}", host->hostname(), outcome->second.error().message));
    } else if (!is_absent(key)) {
      histories_[key].found_absent = ++moment_;
    }
  }
}

void RegisterSimulation::create(SimHost& host, const std::string& key) {
  for (const std::string& violation : violations_in(histories_[key]))
    complain(fmt::format("{}: {}", key, violation));
  histories_.erase(key);
  if (!complete(host, key, Change::create)) complain(key + " cannot be created");
}

std::vector<std::string> RegisterSimulation::complaints() const {
  std::vector<std::string> all = complaints_;
  for (const auto& [key, history] : histories_) {
    for (const std::string& violation : violations_in(history))
      all.push_back(fmt::format("{}: {}", key, violation));
  }
  return all;
}

}  // namespace dockherd::sim
