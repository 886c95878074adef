#include "agent/problems/problem_leader.hpp"

namespace dockherd::agent {

namespace {

/// The sender can lead.
constexpr const char* topic_candidate = "lists-problems";
/// An agent that is about to lead says so, and those who reach an earlier leader object. They also
/// object to their former contact. So a broken link to the leader does not make a second one.
constexpr const char *topic_claim = "will-lead-problems",
                     *topic_objection = "problems-have-a-leader";

constexpr std::chrono::seconds candidate_after{5}, handover_time{3};

}  // namespace

ProblemLeader::ProblemLeader(Herd& herd) : herd_(herd) {
  herd.events.peer_needs_state.connect([this](const NodeId& peer) {
    if (is_candidate(herd_.self())) herd_.bus.notify(peer, topic_candidate, "{}");
  });
  herd.events.peer_departed.connect([this](const DepartedPeer& peer) {
    candidates_.erase(peer.id);
    followers_.erase(peer.id);
  });
  herd.events.on_notice(topic_candidate, [this](const NodeId& from, const std::string&) {
    if (herd_.nodes.find(from) != nullptr) candidates_.insert(from);
    return Result<void>();
  });
  herd.events.on_notice(topic_claim, std::bind_front(&ProblemLeader::answer_claim, this));
  herd.events.on_notice(topic_objection, std::bind_front(&ProblemLeader::take_objection, this));
}

std::optional<NodeId> ProblemLeader::first_candidate(bool only_reachable_peers) const {
  const std::string* first_name = nullptr;
  std::optional<NodeId> first;
  for (const NodeId& candidate : candidates_) {
    const NodeStatus* const status = herd_.nodes.find(candidate);
    if (status == nullptr || (first_name != nullptr && *first_name <= status->hostname)) continue;
    if (only_reachable_peers) {
      const std::optional<bus::PeerInfo> peer = herd_.bus.peer(candidate);
      if (!peer || peer->is_unreachable) continue;
    }
    first_name = &status->hostname;
    first = candidate;
  }
  return first;
}

std::optional<NodeId> ProblemLeader::contact() const {
  if (node() == herd_.self() && herd_.clock.now() >= objected_until_) return std::nullopt;
  return first_candidate(true);
}

bool ProblemLeader::is_self() const {
  return leads_since_ && herd_.clock.now() - *leads_since_ >= handover_time && !herd_.stopping &&
         node() == herd_.self();
}

void ProblemLeader::update() {
  const TimePoint now = herd_.clock.now();
  if (now - herd_.started >= candidate_after && candidates_.insert(herd_.self()).second)
    herd_.bus.notify_all(topic_candidate, "{}");
  if (node() != herd_.self()) {
    leads_since_.reset();
  } else if (!leads_since_) {
    leads_since_ = now;
  }
  if (leads_since_ && now - *leads_since_ < handover_time) claim_lead();
}

bool ProblemLeader::leave_former_contact() {
  const std::optional<NodeId> former = std::exchange(followed_, contact());
  if (!former || former == followed_) return false;
  if (is_candidate(*former)) herd_.bus.notify(*former, topic_objection, "{}");
  return true;
}

void ProblemLeader::add_follower(const NodeId& agent) {
  if (herd_.nodes.find(agent) != nullptr) followers_.insert(agent);
}

/// One objection is enough, so the others are not asked while it is repeated.
void ProblemLeader::claim_lead() {
  if (const auto objector = std::exchange(objector_, std::nullopt)) {
    herd_.bus.notify(*objector, topic_claim, "{}");
  } else {
    herd_.bus.notify_all(topic_claim, "{}");
  }
}

Result<void> ProblemLeader::answer_claim(const NodeId& from, const std::string&) {
  if (is_candidate(from) && node() != from) herd_.bus.notify(from, topic_objection, "{}");
  return {};
}

Result<void> ProblemLeader::take_objection(const NodeId& from, const std::string&) {
  // A follower may leave for other reasons, so only the answer to a claim counts in full.
  const bool was_follower = followers_.erase(from) > 0;
  if (!leads_since_) return {};
  leads_since_ = herd_.clock.now();
  objector_ = from;
  if (!was_follower) objected_until_ = *leads_since_ + handover_time;
  return {};
}

}  // namespace dockherd::agent
