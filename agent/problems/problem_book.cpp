#include "agent/problems/problem_book.hpp"

namespace dockherd::agent {

namespace {

/// The first says that the sender can lead. The other two carry a ledger, from and to the leader.
constexpr const char *topic_candidate = "lists-problems", *topic_ledger = "problems",
                     *topic_handover = "known-problems";
/// An agent that is about to lead says so, with a hash of its ledger. Those who still reach an
/// earlier leader object, and send their ledger if it differs. So a broken link to the leader does
/// not make a second one.
constexpr const char *topic_claim = "will-lead-problems",
                     *topic_objection = "problems-have-a-leader";

constexpr std::chrono::seconds candidate_after{5}, handover_time{3}, ledger_check_interval{1},
    ledger_save_retry{30};

constexpr std::size_t published_bytes_per_ms = 2'000;

Result<ProblemLedger> ledger_in(const std::string& text) {
  return struct_from<ProblemLedger>(json_or_null(text), "the list of problems");
}

std::string ledger_hash(const std::string& text) {
  return dump_json(json{{"hash", std::hash<std::string>()(text)}});
}

}  // namespace

ProblemBook::ProblemBook(Herd& herd, LocalStore& local, ControlLoop& loop)
    : herd_(herd), local_(local), loop_(loop) {
  loop.add("problem ledger", [this] { return reconcile(); });
  herd.events.peer_needs_state.connect([this](const NodeId& peer) {
    if (lists_problems(herd_.self())) herd_.bus.notify(peer, topic_candidate, "{}");

    if (peer == handed_to_) handed_to_.reset();
  });
  herd.events.peer_departed.connect(
      [this](const DepartedPeer& peer) { candidates_.erase(peer.id); });
  herd.events.on_notice(topic_candidate, [this](const NodeId& from, const std::string&) {
    if (herd_.nodes.find(from) != nullptr) candidates_.insert(from);
    return Result<void>();
  });
  herd.events.on_notice(topic_ledger, std::bind_front(&ProblemBook::take_from_leader, this));
  herd.events.on_notice(topic_handover, std::bind_front(&ProblemBook::take_from_follower, this));
  herd.events.on_notice(topic_claim, std::bind_front(&ProblemBook::answer_claim, this));
  herd.events.on_notice(topic_objection, std::bind_front(&ProblemBook::take_objection, this));
}

std::optional<NodeId> ProblemBook::leader() const {
  const std::string* first_name = nullptr;
  std::optional<NodeId> first;
  for (const NodeId& node : candidates_) {
    const NodeStatus* const status = herd_.nodes.find(node);
    if (status == nullptr || (first_name != nullptr && *first_name <= status->hostname)) continue;
    first_name = &status->hostname;
    first = node;
  }
  return first;
}

bool ProblemBook::leads() const {
  return leads_since_ && herd_.clock.now() - *leads_since_ >= handover_time && !herd_.stopping &&
         leader() == herd_.self();
}

Duration ProblemBook::reconcile() {
  const TimePoint now = herd_.clock.now();
  if (local_.has_database() && !is_loaded_)
    loop_.begin("problem ledger", load(), ledger_save_retry);
  if (local_.has_database() && is_loaded_ && !is_saved_)
    loop_.begin("problem ledger", save(), ledger_save_retry);
  if (now - herd_.started >= candidate_after && candidates_.insert(herd_.self()).second)
    herd_.bus.notify_all(topic_candidate, "{}");
  if (leader() != herd_.self()) {
    leads_since_.reset();
    hand_over();
  } else if (!leads_since_) {
    leads_since_ = now;
    handed_to_.reset();
  }
  if (leads_since_ && now - *leads_since_ < handover_time)
    herd_.bus.notify_all(topic_claim, ledger_hash(dump_json(ledger_)));
  publish();
  return ledger_check_interval;
}

void ProblemBook::hand_over() {
  const std::optional<NodeId> next = leader();
  if (!next || next == handed_to_ ||
      (local_.has_database() && !is_loaded_ && !lists_problems(herd_.self())))
    return;
  handed_to_ = next;
  herd_.bus.notify(*next, topic_handover, dump_json(ledger_));
}

Result<void> ProblemBook::answer_claim(const NodeId& from, const std::string& hash) {
  const std::optional<NodeId> known = leader();
  if (!known || !lists_problems(from) || known == from) return {};
  const std::string text = dump_json(ledger_);
  herd_.bus.notify(from, topic_objection, ledger_hash(text) == hash ? "{}" : text);
  return {};
}

Result<void> ProblemBook::take_objection(const NodeId&, const std::string& notice) {
  if (!leads_since_) return {};
  leads_since_ = herd_.clock.now();
  if (notice == "{}") return {};
  const auto theirs = ledger_in(notice);
  if (!theirs) return theirs.error();
  const std::string before = dump_json(ledger_);
  ledger_.merge(*theirs);
  is_saved_ &= dump_json(ledger_) == before;
  return {};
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
  if (leader() == from) {
    hand_over();
    has_heard_a_leader_ = true;
    ledger_ = *std::move(ledger);
  } else {
    // A former leader has finished a delivery, or this agent has not noticed the change yet.
    ledger_.merge(*ledger);
    handed_to_.reset();
  }
  is_saved_ = false;
  return {};
}

Result<void> ProblemBook::take_from_follower(const NodeId& from, const std::string& notice) {
  const std::string before = dump_json(ledger_);
  if (notice == before) return {};
  const auto theirs = ledger_in(notice);
  if (!theirs) return theirs.error();
  ledger_.merge(*theirs);
  const std::string after = dump_json(ledger_);
  is_saved_ &= after == before;
  if (leader() != herd_.self()) return {};
  if (after != before) {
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
