#include "agent/controllers/reschedule/rescheduler.hpp"

#include <algorithm>
#include <boost/asio/use_awaitable.hpp>
#include <memory>

#include "agent/runtime/bulk_create.hpp"
#include "placement/create_rules.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds look_period{200};
constexpr std::chrono::seconds try_again_after{5};
/// After a create with an unknown outcome: by then the new host has probably told of the container.
constexpr std::chrono::minutes look_again_after{2};
constexpr std::chrono::seconds holders_turn{10};
/// NodeTable remembers at most this many lost hosts. With so many it is not known which side of a
/// split is larger.
constexpr std::size_t most_lost = 256;

/// Whether the inspected container was created in place of `superseded`.
bool replaces(const json& inspection, const std::string& superseded) {
  const json* config = find_member(inspection, "Config");
  const json* labels = config == nullptr ? nullptr : find_member(*config, "Labels");
  const json* label = labels == nullptr ? nullptr : find_member(*labels, supersedes_label);
  if (label == nullptr || !label->is_string()) return false;
  const auto ids = superseded_ids(label->get_ref<const std::string&>());
  return !ids.empty() && ids.back() == superseded;
}

bool was_never_begun(const json& inspection) {
  const json* state = find_member(inspection, "State");
  const json* status = state == nullptr ? nullptr : find_member(*state, "Status");
  return status != nullptr && *status == "created";
}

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
    if (!specification.runs) continue;
    Orphan orphan;
    orphan.specification = std::move(specification);
    orphan.hostname = hostname;
    orphan.due = due;
    orphans_.push_back(std::move(orphan));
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
  for (std::size_t i = 0; i < orphans_.size();) {
    look_at_sides();
    const Step step = step_for(orphans_[i], herd_.clock.now());
    if (step == Step::act) co_await act(i);
    if (step == Step::begin) co_await begin(i);
    // Orphans are erased only here, so that the index stays valid across act() and begin().
    if (step == Step::forget || orphans_[i].over) {
      orphans_.erase(orphans_.begin() + static_cast<std::ptrdiff_t>(i));
    } else {
      ++i;
    }
  }
  if (orphans_.empty()) acts_from_.reset();
  co_return Result<void>();
}

bool Rescheduler::is_there(const std::string& name) const {
  return !herd_.directory.named(name).candidates.empty();
}

bool Rescheduler::this_side_acts() const {
  std::vector<std::string> here;
  for (const auto& [node, status] : herd_.nodes.nodes()) here.push_back(status.hostname);
  std::vector<std::string> lost;
  for (const LostNode& node : herd_.nodes.lost(herd_.clock.now(), NodeTable::Forgotten::included))
    lost.push_back(node.hostname);
  return lost.size() < most_lost && may_reschedule(here, lost);
}

Rescheduler::Step Rescheduler::step_for(const Orphan& orphan, TimePoint now) const {
  const bool returned = !herd_.nodes.named(orphan.hostname).empty();
  const bool made_by_another = is_there(orphan.specification.name);
  // A host that is not remembered as lost would be missing when the sides of a split are compared.
  const auto lost = herd_.nodes.lost(now, NodeTable::Forgotten::included);
  const bool remembered = std::any_of(lost.begin(), lost.end(), [&](const LostNode& node) {
    return node.hostname == orphan.hostname;
  });
  if (returned || !remembered) return Step::forget;
  if (made_by_another && orphan.in_doubt) return now < orphan.begin_due ? Step::wait : Step::begin;
  if (made_by_another) return Step::forget;
  if (!acts_from_ || now < *acts_from_) return Step::wait;
  // The first holder may not have the specification, because it had no room or missed the notice.
  // Then the next one acts.
  Duration turn{};
  for (const NodeId& holder : orphan.specification.holders) {
    if (holder == herd_.self()) return now < orphan.due + turn ? Step::wait : Step::act;
    if (herd_.nodes.find(holder) != nullptr) turn += holders_turn;
  }
  return Step::forget;
}

asio::awaitable<void> Rescheduler::act(std::size_t index) {
  const Specification specification = orphans_[index].specification;
  orphans_[index].ticket.reset();
  std::shared_ptr<NameClaims::Ticket> in_doubt_ticket;
  const auto made = co_await make(specification, orphans_[index].hostname, in_doubt_ticket);
  Orphan& orphan = orphans_[index];
  orphan.ticket = std::move(in_doubt_ticket);
  if (made) {
    ++herd_.counters.rescheduled;
    herd_.log->info("rescheduled name={} from={} to={} id={}", loggable(specification.name),
                    loggable(orphan.hostname), loggable(*made), specification.id.substr(0, 12));
    orphan.over = true;
    co_return;
  }
  const bool in_doubt = !nothing_was_changed(made.error().code);
  orphan.due = herd_.clock.now() + try_again_after;
  if (in_doubt) orphan.due = herd_.clock.now() + look_again_after;
  orphan.in_doubt = orphan.in_doubt || in_doubt;
  if (std::exchange(orphan.told, true)) co_return;
  herd_.log->warn("cannot reschedule, trying again name={} from={} error={}",
                  loggable(specification.name), loggable(orphan.hostname),
                  loggable(made.error().message, 512));
}

/// A create whose answer was lost has created the container after all, but may not have started it.
/// This starts it.
asio::awaitable<void> Rescheduler::begin(std::size_t index) {
  const Specification specification = orphans_[index].specification;
  const auto candidates = herd_.directory.named(specification.name).candidates;
  for (const ContainerLocation& found : candidates) {
    const auto begun = co_await begin_at(found.node, found.id, specification.id);
    Orphan& orphan = orphans_[index];
    if (!begun) {
      orphan.begin_due = herd_.clock.now() + try_again_after;
      co_return;
    }
    if (!*begun) continue;
    ++herd_.counters.rescheduled;
    herd_.log->info("rescheduled name={} from={} to={} id={}", loggable(specification.name),
                    loggable(orphan.hostname), loggable(herd_.hostname_of(found.node)),
                    specification.id.substr(0, 12));
    break;
  }
  orphans_[index].over = true;
}

/// False when that container does not replace `superseded`: somebody else has the name.
asio::awaitable<Result<bool>> Rescheduler::begin_at(NodeId node, std::string id,
                                                    std::string superseded) {
  ContainerAction action;
  action.operation = ContainerOperation::inspect;
  action.ids = {std::move(id)};
  const TimePoint looked_by = herd_.clock.now() + herd_.settings.task_timeout;
  const auto looked = co_await herd_.bus.request(node, encode_action(action), looked_by);
  if (!looked) co_return looked.error();
  if (looked->status == 404) co_return false;
  if (looked->status != 200) co_return Error(errc::timeout, "it cannot be looked at");
  const json inspection = docker_body_in(looked->body);
  if (!replaces(inspection, superseded)) co_return false;
  if (!was_never_begun(inspection)) co_return true;
  action.operation = ContainerOperation::start;
  const TimePoint begun_by = herd_.clock.now() + herd_.settings.new_container_timeout;
  const auto begun = co_await herd_.bus.request(node, encode_action(action), begun_by);
  if (!begun) co_return begun.error();
  if (begun->status != 200) co_return Error(errc::timeout, "it does not start");
  co_return true;
}

/// Returns the host that has the container now. When the outcome is unknown, `in_doubt` gets the
/// claim on its name.
asio::awaitable<Result<std::string>> Rescheduler::make(
    Specification specification, std::string lost_host,
    std::shared_ptr<NameClaims::Ticket>& in_doubt) {
  BulkPlan plan;
  plan.reasons.push_back(lost_host + ": lost while the container ran there");
  auto body = parse_json(specification.body);
  if (!body) co_return Error(errc::declined, body.error().message);
  if (!body->is_object()) co_return Error(errc::declined, "what is kept of it is no create body");
  json ruled = *body;
  auto rules = placement::read_create_rules(ruled);
  if (!rules) co_return Error(errc::declined, rules.error().message);
  // Ties::none, because its volumes and its project's other containers may be on the lost host.
  const auto chosen =
      co_await hosts_.choose(plan, *std::move(rules), std::move(ruled), "", engine_api::Ties::none);
  if (!chosen) co_return Error(errc::declined, chosen.error().message);
  const auto ticket = co_await claims_.claim(specification.name, NameClaims::LostHosts::give_names);
  if (!ticket) co_return ticket.error();
  // It is created in its owner's name, so the new host checks it by its own users file.
  const auto owner = trust::owner_in(*body);
  if (owner) plan.caller.name = owner->value_or("");
  plan.exact_body = std::move(*body);
  plan.exact_name = specification.name;
  plan.start = true;
  plan.keep_marks = true;
  const auto run = std::make_shared<BulkCreate>(herd_, claims_, std::move(plan));
  co_await run->run();
  const BulkItem& item = run->items().front();
  if (item.state == BulkItem::State::created && *ticket) (*ticket)->used();
  if (item.state == BulkItem::State::unknown) in_doubt = *ticket;
  if (item.state != BulkItem::State::created) {
    const errc code = item.state == BulkItem::State::unknown ? errc::timeout : errc::declined;
    co_return Error(code,
                    item.refusals.empty() ? "it was not created" : item.refusals.back().first);
  }
  co_return item.reply.host;
}

}  // namespace dockherd::agent
