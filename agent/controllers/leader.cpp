#include "agent/controllers/leader.hpp"

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_rewrites_at_once = 64;
constexpr std::chrono::milliseconds records_resync{250};

}  // namespace

Leader::Leader(Herd& herd, Store& store, ControlLoop& loop)
    : herd_(herd), store_(store), loop_(loop) {
  watch_records("records", [this] { repair_records(); });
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

void Leader::rewrite(const std::string& key) {
  // An agent that has not met the others yet would make its own replica the newest.
  if (herd_.nodes.nodes().size() == 1 && herd_.clock.now() - herd_.started < records_known_after)
    return;
  if (loop_.is_free(key) && loop_.running() < most_rewrites_at_once)
    loop_.begin(key, store_.try_change(
                         key, [](json&) { return Result<void>(); }, false));
}

bool Leader::is_sure_of(const Record& record) {
  const bool leads = store_.leads(record);
  if (!leads || std::chrono::seconds(wall_seconds(herd_) - record.written) > record_memory / 2)
    rewrite(record.key);
  return leads;
}

void Leader::repair_records() {
  if (!is_here()) return;
  for (const std::string& key : store_.in_doubt()) rewrite(key);
  const std::set<std::string> present = working_hosts(herd_);
  for (const auto& record : store_.all()) {
    if (!record->former.empty() || store_.next_hosts(*record, present) != record->hosts)
      rewrite(record->key);
  }
}

}  // namespace dockherd::agent
