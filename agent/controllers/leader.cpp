#include "agent/controllers/leader.hpp"

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_rewrites_at_once = 64;
constexpr std::chrono::milliseconds records_resync{250};

}  // namespace

Keeper::Keeper(Herd& herd, Store& store, ControlLoop& loop)
    : herd_(herd), store_(store), loop_(loop) {
  watch_records("records", [this] { repair_records(); });
}

std::string Keeper::host() const {
  const std::string* first = nullptr;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    if (status.is_after_0_1 && status.daemon_up && (first == nullptr || status.hostname < *first))
      first = &status.hostname;
  }
  return first == nullptr ? "" : *first;
}

bool Keeper::is_here() const {
  return !herd_.stopping && host() == herd_.settings.hostname;
}

ControlLoop::Controller& Keeper::watch_records(std::string kind, std::function<void()> reconcile) {
  ControlLoop::Reconcile and_resync = [this, reconcile = std::move(reconcile)] {
    reconcile();
    return store_.empty() ? std::nullopt : std::optional<Duration>(records_resync);
  };
  return loop_.add(std::move(kind), std::move(and_resync))
      .woken_by(store_.changed())
      .woken_by(loop_.key_freed);
}

void Keeper::rewrite(const std::string& key) {
  // An agent that has not met the others yet would make its own replica the newest.
  if (herd_.nodes.nodes().size() == 1 && herd_.clock.now() - herd_.started < cards_known_after)
    return;
  if (loop_.is_free(key) && loop_.running() < most_rewrites_at_once)
    loop_.begin(key, store_.try_change(
                         key, [](json&) { return Result<void>(); }, false));
}

bool Keeper::is_sure_of(const Card& card) {
  const bool leads = store_.leads(card);
  if (!leads || std::chrono::seconds(wall_seconds(herd_) - card.written) > card_memory / 2)
    rewrite(card.key);
  return leads;
}

void Keeper::repair_records() {
  if (!is_here()) return;
  for (const std::string& key : store_.in_doubt()) rewrite(key);
  const std::set<std::string> present = working_hosts(herd_);
  for (const auto& card : store_.all()) {
    if (!card->former.empty() || store_.next_hosts(*card, present) != card->hosts)
      rewrite(card->key);
  }
}

}  // namespace dockherd::agent
