#include "agent/problems/problem_book.hpp"

namespace dockherd::agent {

namespace {

/// The first says that the sender can lead. The other two carry a ledger, from and to the leader.
constexpr const char *topic_candidate = "lists-problems", *topic_ledger = "problems",
                     *topic_handover = "known-problems";
/// An agent that is about to lead says so, and those who reach an earlier leader object. They also
/// object to their former contact. So a broken link to the leader does not make a second one.
constexpr const char *topic_claim = "will-lead-problems",
                     *topic_objection = "problems-have-a-leader";

constexpr std::chrono::seconds candidate_after{5}, handover_time{3}, ledger_check_interval{1},
    ledger_save_retry{30};

constexpr std::size_t published_bytes_per_ms = 2'000;

Result<ProblemLedger> ledger_in(const std::string& text) {
  return struct_from<ProblemLedger>(json_or_null(text), "the list of problems");
}

}  // namespace

ProblemBook::ProblemBook(Herd& herd, LocalStore& local, ControlLoop& loop)
    : herd_(herd), local_(local), loop_(loop) {
  loop.add("problem ledger", [this] { return reconcile(); });
  herd.events.peer_needs_state.connect([this](const NodeId& peer) {
    if (lists_problems(herd_.self())) herd_.bus.notify(peer, topic_candidate, "{}");

    if (peer == handed_to_) handed_to_.reset();
  });
  herd.events.peer_departed.connect([this](const DepartedPeer& peer) {
    candidates_.erase(peer.id);
    followers_.erase(peer.id);
  });
  herd.events.on_notice(topic_candidate, [this](const NodeId& from, const std::string&) {
    if (herd_.nodes.find(from) != nullptr) candidates_.insert(from);
    return Result<void>();
  });
  herd.events.on_notice(topic_ledger, std::bind_front(&ProblemBook::take_from_leader, this));
  herd.events.on_notice(topic_handover, std::bind_front(&ProblemBook::take_from_follower, this));
  herd.events.on_notice(topic_claim, std::bind_front(&ProblemBook::answer_claim, this));
  herd.events.on_notice(topic_objection, std::bind_front(&ProblemBook::take_objection, this));
}

std::optional<NodeId> ProblemBook::first_candidate(bool only_reachable_peers) const {
  const std::string* first_name = nullptr;
  std::optional<NodeId> first;
  for (const NodeId& node : candidates_) {
    const NodeStatus* const status = herd_.nodes.find(node);
    if (status == nullptr || (first_name != nullptr && *first_name <= status->hostname)) continue;
    if (only_reachable_peers) {
      const std::optional<bus::PeerInfo> peer = herd_.bus.peer(node);
      if (!peer || peer->is_unreachable) continue;
    }
    first_name = &status->hostname;
    first = node;
  }
  return first;
}

std::optional<NodeId> ProblemBook::contact() const {
  if (leader() == herd_.self() && herd_.clock.now() >= objected_until_) return std::nullopt;
  return first_candidate(true);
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
  } else if (!leads_since_) {
    leads_since_ = now;
  }
  hand_over();
  if (leads_since_ && now - *leads_since_ < handover_time) claim_lead();
  publish();
  return ledger_check_interval;
}

void ProblemBook::hand_over() {
  const std::optional<NodeId> next = contact();
  if (const auto former = std::exchange(followed_, next); former && former != next) {
    handed_to_.reset();
    if (lists_problems(*former)) herd_.bus.notify(*former, topic_objection, "{}");
  }
  if (!next || next == handed_to_ ||
      (local_.has_database() && !is_loaded_ && !lists_problems(herd_.self())))
    return;
  handed_to_ = next;
  herd_.bus.notify(*next, topic_handover, dump_json(ledger_));
}

/// One objection is enough, so the others are not asked while it is repeated.
void ProblemBook::claim_lead() {
  if (const auto objector = std::exchange(objector_, std::nullopt)) {
    herd_.bus.notify(*objector, topic_claim, "{}");
  } else {
    herd_.bus.notify_all(topic_claim, "{}");
  }
}

Result<void> ProblemBook::answer_claim(const NodeId& from, const std::string&) {
  if (lists_problems(from) && leader() != from) herd_.bus.notify(from, topic_objection, "{}");
  return {};
}

Result<void> ProblemBook::take_objection(const NodeId& from, const std::string&) {
  // A follower may leave for other reasons, so only the answer to a claim counts in full.
  const bool was_follower = followers_.erase(from) > 0;
  if (!leads_since_) return {};
  leads_since_ = herd_.clock.now();
  objector_ = from;
  if (!was_follower) objected_until_ = *leads_since_ + handover_time;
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
    for (const NodeId& follower : followers_) {
      if (follower != from) herd_.bus.notify(follower, topic_ledger, notice);
    }
  } else if (contact() == from) {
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
  if (herd_.nodes.find(from) != nullptr) followers_.insert(from);
  const std::string before = dump_json(ledger_);
  if (notice == before) return {};
  const auto theirs = ledger_in(notice);
  if (!theirs) return theirs.error();
  ledger_.merge(*theirs);
  const std::string after = dump_json(ledger_);
  is_saved_ &= after == before;
  if (leader() == herd_.self() && after != before) {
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
