#include "agent/problems/problem_book.hpp"

namespace dockherd::agent {

namespace {

/// Both carry a ledger: from the leader, and to it.
constexpr const char *topic_ledger = "problems", *topic_handover = "known-problems";

constexpr std::chrono::seconds ledger_check_interval{1}, ledger_save_retry{30};
constexpr std::size_t published_bytes_per_ms = 2'000;

Result<ProblemLedger> ledger_in(const std::string& text) {
  return struct_from<ProblemLedger>(json_or_null(text), "the list of problems");
}

}  // namespace

ProblemBook::ProblemBook(Herd& herd, LocalStore& local, ControlLoop& loop)
    : herd_(herd), local_(local), loop_(loop), leader_(herd) {
  loop.add("problem ledger", [this] { return reconcile(); });
  herd.events.peer_needs_state.connect([this](const NodeId& peer) {
    if (peer == handed_to_) handed_to_.reset();
  });
  herd.events.on_notice(topic_ledger, std::bind_front(&ProblemBook::take_from_leader, this));
  herd.events.on_notice(topic_handover, std::bind_front(&ProblemBook::take_from_follower, this));
}

Duration ProblemBook::reconcile() {
  if (local_.has_database() && !is_loaded_)
    loop_.begin("problem ledger", load(), ledger_save_retry);
  if (local_.has_database() && is_loaded_ && !is_saved_)
    loop_.begin("problem ledger", save(), ledger_save_retry);
  leader_.update();
  hand_over();
  publish();
  return ledger_check_interval;
}

void ProblemBook::hand_over() {
  const std::optional<NodeId> next = leader_.contact();
  if (leader_.leave_former_contact()) handed_to_.reset();
  if (!next || next == handed_to_ ||
      (local_.has_database() && !is_loaded_ && !leader_.is_candidate(herd_.self())))
    return;
  handed_to_ = next;
  herd_.bus.notify(*next, topic_handover, dump_json(ledger_));
}

void ProblemBook::update(const std::function<bool(ProblemLedger&)>& change) {
  if (!change(ledger_)) return;
  is_saved_ = is_published_ = false;
  publish();
}

/// At once in a small herd. A long list for many hosts waits, and then has several changes.
void ProblemBook::publish() {
  if (is_published_ || herd_.clock.now() < next_publication_) return;
  is_published_ = true;
  const std::string text = dump_json(ledger_);
  herd_.bus.notify_all(topic_ledger, text);
  const std::size_t bytes = text.size() * herd_.nodes.nodes().size();
  next_publication_ = herd_.clock.now() + std::chrono::milliseconds(bytes / published_bytes_per_ms);
}

Result<void> ProblemBook::take_from_leader(const NodeId& from, const std::string& notice) {
  auto ledger = ledger_in(notice);
  if (!ledger) return ledger.error();
  if (leader_.node() == from) {
    hand_over();
    has_heard_a_leader_ = true;
    ledger_ = *std::move(ledger);
    for (const NodeId& follower : leader_.followers()) {
      if (follower != from) herd_.bus.notify(follower, topic_ledger, notice);
    }
  } else if (leader_.contact() == from) {
    ledger_.merge(*ledger);
  } else {
    // A former leader has finished a delivery, or this agent has not noticed the change yet.
    ledger_.merge(*ledger);
    handed_to_.reset();
  }
  is_saved_ = false;
  return {};
}

Result<void> ProblemBook::take_from_follower(const NodeId& from, const std::string& notice) {
  leader_.add_follower(from);
  const std::string before = dump_json(ledger_);
  if (notice == before) return {};
  const auto theirs = ledger_in(notice);
  if (!theirs) return theirs.error();
  ledger_.merge(*theirs);
  const std::string after = dump_json(ledger_);
  is_saved_ &= after == before;
  if (leader_.node() == herd_.self() && after != before) {
    is_published_ = false;
    publish();
  } else {
    herd_.bus.notify(from, topic_ledger, after);
  }
  return {};
}

asio::awaitable<Result<void>> ProblemBook::load() {
  const auto entries = co_await local_.load(stored_ledger, 1);
  if (!entries) co_return entries.error();
  is_loaded_ = true;
  for (const LocalEntry& entry : *entries) {
    if (const auto stored = ledger_in(entry.text); stored && !has_heard_a_leader_)
      ledger_.merge(*stored);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> ProblemBook::save() {
  is_saved_ = true;
  json value = ledger_;
  auto saved = co_await local_.write(stored_ledger, stored_ledger.prefix, std::move(value));
  if (!saved) is_saved_ = false;
  co_return saved;
}

}  // namespace dockherd::agent
