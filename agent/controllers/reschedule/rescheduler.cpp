#include "agent/controllers/reschedule/rescheduler.hpp"

#include <algorithm>

#include "agent/runtime/replace/lost_container.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds look_period{200};
constexpr std::chrono::seconds try_again_after{5};
/// After a create with an unknown outcome: by then the new host has probably told of the container.
constexpr std::chrono::seconds look_again_after{120};
/// NodeTable remembers at most this many lost hosts. With so many it is not known which side of a
/// split is larger.
constexpr std::size_t most_lost = 256;

}  // namespace

Rescheduler::Rescheduler(Herd& herd, NameClaims& claims, SpecificationBackups& backups,
                         HostChooser& hosts, ControlLoop& loop)
    : herd_(herd),
      claims_(claims),
      backups_(backups),
      hosts_(hosts),
      loop_(loop),
      controller_(loop.add("reschedule", [this] { return reconcile(); })) {
  herd.events.peer_departed.connect([this](const DepartedPeer& peer) {
    if (!peer.said_goodbye) on_lost(peer.id, peer.hostname);
  });
}

void Rescheduler::on_lost(const NodeId& node, const std::string& hostname) {
  const TimePoint due = herd_.clock.now() + herd_.settings.reschedule_after;
  for (Specification& specification : backups_.take_all_of(node)) {
    if (specification.runs)
      orphans_.push_back({std::move(specification), hostname, {.replace_at = due}});
  }
  if (orphans_.empty()) return;
  look_at_sides();
  controller_.wake();
}

/// When a split heals, the hosts of the other side come back one by one. As soon as half of them
/// are there, this side would take the others for lost and act, so it waits.
void Rescheduler::look_at_sides() {
  if (!this_side_acts()) {
    acts_from_.reset();
  } else if (!acts_from_) {
    acts_from_ = herd_.clock.now() + herd_.settings.reschedule_after;
  }
}

std::optional<Duration> Rescheduler::reconcile() {
  if (orphans_.empty()) return std::nullopt;
  loop_.begin("reschedule", take_steps());
  return look_period;
}

/// One after the other, so that each placement counts those before it.
asio::awaitable<Result<void>> Rescheduler::take_steps() {
  for (auto orphan = orphans_.begin(); orphan != orphans_.end();) {
    look_at_sides();
    observe(*orphan);
    const RescheduleStep step = plan_reschedule(orphan->state, herd_.clock.now());
    bool is_over = step == RescheduleStep::forget;
    if (!is_over && step != RescheduleStep::wait) is_over = co_await take_step(*orphan, step);
    orphan = is_over ? orphans_.erase(orphan) : std::next(orphan);
  }
  if (orphans_.empty()) acts_from_.reset();
  co_return Result<void>();
}

bool Rescheduler::this_side_acts() const {
  std::vector<std::string> here;
  for (const auto& [node, status] : herd_.nodes.nodes()) here.push_back(status.hostname);
  std::vector<std::string> lost;
  for (const LostNode& node : herd_.nodes.lost(herd_.clock.now(), NodeTable::Forgotten::included))
    lost.push_back(node.hostname);
  return lost.size() < most_lost && may_reschedule(here, lost);
}

void Rescheduler::observe(Orphan& orphan) const {
  OrphanState& state = orphan.state;
  // A host that is not remembered as lost would be missing when the sides of a split are compared.
  const auto lost = herd_.nodes.lost(herd_.clock.now(), NodeTable::Forgotten::included);
  state.is_host_lost = herd_.nodes.named(orphan.hostname).empty() &&
                       std::ranges::contains(lost, orphan.hostname, &LostNode::hostname);
  state.is_name_taken = !herd_.directory.named(orphan.specification.name).candidates.empty();
  state.side_acts_from = acts_from_;
  state.holders_before.reset();
  int before = 0;
  for (const NodeId& holder : orphan.specification.holders) {
    if (holder == herd_.self()) state.holders_before = before;
    if (herd_.nodes.find(holder) != nullptr) ++before;
  }
}

asio::awaitable<bool> Rescheduler::take_step(Orphan& orphan, RescheduleStep step) {
  const Specification& old = orphan.specification;
  Result<std::string> host = std::string();
  if (step == RescheduleStep::resume) {
    host = co_await resume_replacing_lost(herd_, old);
    orphan.state.resume_at = herd_.clock.now() + try_again_after;
    if (!host || host->empty()) co_return host.has_value();
  } else {
    orphan.ticket.reset();
    LostReplacement outcome = co_await replace_lost(herd_, claims_, hosts_, old, orphan.hostname);
    orphan.ticket = std::move(outcome.ticket);
    host = std::move(outcome.host);
  }
  if (host) {
    ++herd_.counters.rescheduled;
    herd_.log->info("rescheduled name={} from={} to={} id={}", loggable(old.name),
                    loggable(orphan.hostname), loggable(*host), old.id.substr(0, 12));
    co_return true;
  }
  const bool in_doubt = !nothing_was_changed(host.error().code);
  orphan.state.replace_at = herd_.clock.now() + (in_doubt ? look_again_after : try_again_after);
  orphan.state.in_doubt = orphan.state.in_doubt || in_doubt;
  if (!std::exchange(orphan.told, true)) {
    herd_.log->warn("cannot reschedule, trying again name={} from={} error={}", loggable(old.name),
                    loggable(orphan.hostname), loggable(host.error().message, 512));
  }
  co_return false;
}

}  // namespace dockherd::agent
