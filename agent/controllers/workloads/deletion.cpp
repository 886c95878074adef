#include "agent/controllers/workloads/deletion.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds longest_clearing{120}, clearing_pause{5};
constexpr std::chrono::days longest_deletion{7};

/// Replaces damaged members of a Workload by values with which the hosts can be cleared. All hosts
/// count as used, because it is not known which were.
void repair_for_deletion(json& body, const std::string& key, std::set<std::string> hosts) {
  Workload work;
  work.id = find_text(body, "id");
  work.name = key.substr(key.find('/') + 1);
  work.owner = find_text(body, "owner");
  if (!work.id.empty()) work.used = std::move(hosts);
  if (!body.is_object()) body = json::object();
  body.update(work);
}

}  // namespace

DeletionController::DeletionController(Herd& herd, Store& store, Leader& leader, ControlLoop& loop)
    : herd_(herd), store_(store) {
  leader.watch_records("deletion", [this, &leader, &loop] {
    if (!leader.is_here()) return;
    for (const auto& record : store_.all()) {
      if (amount_at(record->body, {"deleted"}) != 0 && leader.is_sure_of(*record))
        loop.begin(record->key, clear(record), clearing_pause);
    }
  });
}

asio::awaitable<Result<void>> DeletionController::clear(RecordTable::Version record) {
  const auto read = body_of<Workload>(*record);
  if (!read) co_return read.error();
  const Workload& work = *read;
  const bool is_job = record->key.starts_with(jobs_prefix);
  const std::string step = is_job ? "clear-job" : "clear-cluster";
  // All hosts have a cluster's network.
  std::set<std::string> hosts =
      is_job || record->body.contains("was_cleared") ? work.used : working_hosts(herd_);
  std::set<std::string> left = work.used;
  if (work.id.empty()) hosts = left = {};  // A damaged record: without the id, hosts find nothing.
  const auto answers = co_await ask_hosts(herd_, hosts, step, record->body, longest_clearing);
  for (const auto& [name, answer] : answers) {
    left.insert(name);
    if (answer) left.erase(name);
    if (!answer)
      herd_.log->warn("a host is not cleared key={} error={}", record->key,
                      loggable(answer.error().message, 256));
  }
  std::erase_if(left, [&](const std::string& name) {
    return store_.is_forgotten(name) ||
           std::chrono::seconds(wall_seconds(herd_) - work.deleted) > longest_deletion;
  });
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (find_text(body, "id") != work.id) return Error(errc::not_found, "it is gone");
    body.update({{"used", left}, {"was_cleared", true}});
    if (left.empty()) body = json();
    if (body == record->body) return Error(errc::not_sent, "hosts are not cleared");
    return {};
  };
  co_return co_await store_.try_change(record->key, edit, true);
}

std::vector<std::string> hosts_away(Herd& herd, const Store& store, const Workload& work) {
  const std::set<std::string> present = working_hosts(herd);
  std::vector<std::string> away;
  for (const std::string& host : work.used) {
    if (!present.contains(host) && !store.is_forgotten(host)) away.push_back(host);
  }
  return away;
}

asio::awaitable<Result<void>> begin_deletion(Herd& herd, Store& store,
                                             RecordTable::Version record) {
  return store.change(record->key, [&herd, record, now = wall_seconds(herd)](json& body) {
    if (body.is_null() || find_text(body, "id") != find_text(record->body, "id"))
      return Result<void>();
    if (!struct_from<Workload>(body, record->key))
      repair_for_deletion(body, record->key, working_hosts(herd));
    body["deleted"] = now;
    return Result<void>();
  });
}

asio::awaitable<Result<json>> delete_workload(Herd& herd, Store& store,
                                              RecordTable::Version record) {
  if (auto done = co_await begin_deletion(herd, store, record); !done) co_return done.error();
  const TimePoint deadline = herd.clock.now() + longest_clearing;
  for (;;) {
    const auto read = store.read<Workload>(record->key);
    if (!read) co_return read.error();
    const Workload work = read->id == find_text(record->body, "id") ? *read : Workload();
    const bool is_over =
        work.id.empty() ||
        (!work.used.empty() && hosts_away(herd, store, work).size() == work.used.size());
    if (is_over || herd.clock.now() > deadline) co_return json{{"waits_for", work.used}};
    co_await herd.clock.sleep_for(std::chrono::milliseconds(50));
  }
}

}  // namespace dockherd::agent
