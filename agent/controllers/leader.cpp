#include "agent/controllers/leader.hpp"

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_rewrites_at_once = 64;
constexpr std::chrono::milliseconds records_resync{250};
constexpr std::chrono::seconds catch_up_interval{2}, removal_retry_interval{5};

}  // namespace

Leader::Leader(Herd& herd, Store& store, ControlLoop& loop)
    : herd_(herd), store_(store), loop_(loop) {
  watch_records("records", [this] { repair_records(); });
  loop.add("own replicas", [this] { return catch_up(); }, records_known_after);
}

std::string Leader::host() const {
  const std::string* first = nullptr;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    if (status.is_after_0_1 && status.daemon_up && (first == nullptr || status.hostname < *first))
      first = &status.hostname;
  }
  return first == nullptr ? "" : *first;
}

bool Leader::is_here() const {
  return !herd_.stopping && host() == herd_.settings.hostname;
}

ControlLoop::Controller& Leader::watch_records(std::string kind, std::function<void()> reconcile) {
  ControlLoop::Reconcile and_resync = [this, reconcile = std::move(reconcile)] {
    reconcile();
    return store_.empty() ? std::nullopt : std::optional<Duration>(records_resync);
  };
  return loop_.add(std::move(kind), std::move(and_resync))
      .woken_by(store_.changed())
      .woken_by(loop_.key_freed);
}

void Leader::rewrite(const Record& record) {
  const std::string& key = record.key;
  // An agent that has not met the others yet would make its own replica the newest.
  if (herd_.nodes.nodes().size() == 1 && herd_.clock.now() - herd_.started < records_known_after)
    return;
  if (loop_.running() < most_rewrites_at_once && loop_.is_free(key) &&
      store_.awaited_hosts(record).empty())
    loop_.begin(key, store_.try_change(key, [](json&) { return Result<void>(); }, false));
}

bool Leader::is_sure_of(const Record& record) {
  const bool leads = store_.leads(record);
  if (!leads) rewrite(record);
  return leads;
}

void Leader::repair_records() {
  if (!is_here()) return;
  const std::set<std::string> present = store_.storing_hosts();
  const bool retries_removals = herd_.clock.now() >= next_removal_retry_;
  if (retries_removals) next_removal_retry_ = herd_.clock.now() + removal_retry_interval;
  for (const auto& record : store_.with_replicas()) {
    const bool can_become_void = retries_removals && record->body.is_null() &&
                                 std::ranges::includes(present, record->possible_holders());
    if (!record->is_sure || !record->former.empty() || can_become_void ||
        store_.next_hosts(*record, present) != record->hosts)
      rewrite(*record);
  }
}

/// The leader does not know which copies are unreliable, so each host rewrites those itself. It
/// gives the leader a round's head start, as that rewrites most records when a host joins.
Duration Leader::catch_up() {
  std::set<std::string> behind;
  for (const auto& record : store_.with_replicas()) {
    if (herd_.stopping || !store_.needs_catching_up(*record)) continue;
    behind.insert(record->key);
    if (behind_.contains(record->key)) rewrite(*record);
  }
  behind_ = std::move(behind);
  return behind_.empty() ? Duration(catch_up_interval) : records_resync;
}

}  // namespace dockherd::agent
