#include "agent/runtime/replace/mover.hpp"

#include <algorithm>
#include "agent/claims/user_rules.hpp"
#include "agent/runtime/replace/container_move.hpp"
#include "agent/runtime/replace/move_hosts.hpp"
#include "agent/runtime/replace/move_preview.hpp"
#include "agent/runtime/replace/new_record.hpp"
#include "agent/runtime/replace/plan_reader.hpp"
#include "agent/runtime/replace/unused_volumes.hpp"
#include "agent/runtime/replace/update_body.hpp"
#include "base/hex.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/herd_turn.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

using engine_api::HerdNode;

namespace {

constexpr std::size_t most_hosts_tried = 5;
constexpr std::size_t most_moves_kept = 1000;
constexpr std::chrono::seconds end_again_after{1};
constexpr int looks_at_last_move = 60;
constexpr std::chrono::milliseconds other_copy_look{100};

}  // namespace

void Mover::start() {
  herd_.tasks.spawn("moves that were left", recover());
}

asio::awaitable<void> Mover::recover() {
  co_await herd_.clock.sleep_for(end_again_after);  // Gives the other hosts time to be discovered.
  const auto entries = co_await local_.load(stored_moves);
  for (const LocalEntry& entry : *entries) {
    auto record = record_in(entry);
    if (!record) continue;
    const bool is_volume = record->id.empty();
    const auto move =
        std::make_shared<Move>(is_volume ? new_volume_move(herd_, record->volumes.front())
                                         : new_move(record->id, record->owner));
    if (record->stays) move->options.image.emplace();
    if (!is_volume) move->name = record->name;
    move->to = record->to;
    move->error = "its agent stopped during the move";
    move->state = record->is_rolled_back ? MoveState::failed : MoveState::undecided;
    if (!record->is_rolled_back) {
      std::erase_if(moves_, [&move](const auto& asked) { return asked->id == move->id; });
      moves_.push_back(move);
      for (const MoveRecord& each : record->companions) {
        MoveStatus companion = new_move(each.id, each.owner);
        companion.name = each.name;
        add_companion(*move, std::move(companion));
      }
    }
    herd_.tasks.spawn("end of a move", resume(move, *std::move(record)));
  }
  has_recovered_ = true;
  begin_next();
}

MoveStatus Mover::new_move(const std::string& id, std::string owner) const {
  MoveStatus move;
  move.id = id;
  move.owner = std::move(owner);
  move.from = herd_.settings.hostname;
  move.name = herd_.name_of(id);
  return move;
}

std::vector<MoveStatus> Mover::list() const {
  std::vector<MoveStatus> all;
  all.reserve(moves_.size());
  for (const auto& move : moves_) {
    for (const auto& companion : move->companions) companion->progress = move->progress;
  }
  for (const auto& move : moves_) all.push_back(*move);
  return all;
}

bool Mover::is_busy(std::string_view id) const {
  return std::ranges::any_of(
      moves_, [id](const auto& move) { return move->id.starts_with(id) && !move->has_ended(); });
}

json Mover::begin(std::vector<MoveStatus> requests) {
  std::set<std::string> asked;
  for (const MoveStatus& request : requests) asked.insert(request.id);
  std::map<std::string, std::shared_ptr<Move>> under_way;
  for (auto move = moves_.begin(); move != moves_.end();) {
    if (!(*move)->has_ended()) under_way.emplace((*move)->id, *move);
    const bool goes =
        (*move)->has_ended() && (asked.contains((*move)->id) || moves_.size() > most_moves_kept);
    move = goes ? moves_.erase(move) : std::next(move);
  }
  json rows = json::array();
  for (MoveStatus& request : requests) {
    auto& move = under_way[request.id];
    if (move && (move->options.image != request.options.image ||
                 (!request.to.empty() && request.to != move->to))) {
      request.state = MoveState::failed;
      request.error = "another move or update of it is under way";
      rows.push_back(request.row(herd_.clock.now()));
      continue;
    }
    if (!move) move = moves_.emplace_back(std::make_shared<Move>(std::move(request)));
    rows.push_back(move->row(herd_.clock.now()));
  }
  begin_next();
  return rows;
}

asio::awaitable<json> Mover::preview(std::vector<MoveStatus> requests, std::int64_t enough) const {
  return preview_moves(daemons_, plans_, hosts_, standbys_, std::move(requests), enough);
}

void Mover::cancel_waiting() {
  for (const auto& move : moves_) {
    if (move->state != MoveState::waiting) continue;
    move->state = MoveState::failed;
    move->error = "its host was uncordoned";
  }
}

asio::awaitable<void> Mover::wind_down(TimePoint deadline) {
  winds_down_ = true;
  const auto is_touched = [](const auto& move) {
    return move->is_handed_over && move->state == MoveState::moving;
  };
  while (herd_.clock.now() < deadline && std::ranges::any_of(moves_, is_touched))
    co_await herd_.clock.sleep_for(other_copy_look);
}

void Mover::begin_next() {
  if (!has_recovered_ || herd_.stopping || winds_down_) return;
  std::map<std::string, std::int64_t> moving;  // By user, so that none holds up another.
  for (const auto& move : moves_)
    moving[move->user.name] += move->state == MoveState::moving && !move->is_companion;
  for (const auto& move : moves_) {
    if (move->state != MoveState::waiting || moving[move->user.name] >= move->options.parallel)
      continue;
    ++moving[move->user.name];
    move->state = MoveState::moving;
    move->progress.step = "planning";
    herd_.tasks.spawn("move", run(move));
  }
}

asio::awaitable<void> Mover::run(std::shared_ptr<Move> move) {
  Result<void> done;
  if (move->is_volume) done = co_await carry_volume(move);
  if (!move->is_volume) done = co_await carry_out(move);
  if (!done && !move->is_companion) move->error = done.error().message;
  if (move->state == MoveState::moving && !move->is_companion)
    note(*move, {MoveEnding::roll_back, true, move->remark});
  begin_next();
}

/// Fails when no host was tried.
asio::awaitable<Result<void>> Mover::carry_out(std::shared_ptr<Move> move) {
  if (auto ended = co_await wait_for_last_move(*move); !ended) co_return ended;
  if (auto fetched = co_await fetch_image(*move); !fetched) co_return fetched;
  const auto turn = co_await wait_for_quota(*move);
  if (!turn) co_return turn.error();
  const auto plans = co_await plan_when_its_turn(*move);
  if (move->is_companion) co_return Result<void>();  // Another move has taken it along meanwhile.
  if (!plans) co_return plans.error();
  note_plan(*move, plans->front());
  if (plans->front().is_current) co_return Result<void>();
  if (auto gathered = gather(*move, *plans); !gathered) co_return gathered;
  for (const auto& companion : move->companions) {
    if (auto ended = co_await wait_for_last_move(*companion); !ended) co_return ended;
  }
  auto hosts = co_await hosts_.for_group(*plans, move->options.to, Arrivals());
  if (!hosts) co_return hosts.error();
  Arrivals arrivals;
  for (const auto& other : moves_) {
    if (!other->arriving_name.empty() && !herd_.directory.named(other->arriving_name).found())
      ++arrivals[other->to];
  }
  rank_hosts(*hosts, herd_, arrivals, plans->front().name);
  prefer_standbys(*hosts, standbys_, plans->front().copied_volume_names());
  bool tries_next = true;
  for (std::size_t i = 0; tries_next && i < std::min(hosts->size(), most_hosts_tried); ++i)
    tries_next = co_await try_host(move, *plans, (*hosts)[i].node);
  co_return Result<void>();
}

/// Makes the moves of the other containers of a group part of this one.
Result<void> Mover::gather(Move& move, const std::vector<MovePlan>& plans) {
  for (const auto& other : moves_) {
    const bool is_member =
        std::ranges::contains(plans, other->id, &MovePlan::id) && other.get() != &move;
    if (is_member && !other->has_ended() &&
        (other->is_companion || !other->companions.empty() || !other->options.together))
      return Error(errc::declined,
                   other->name + " shares a volume with it, and is part of another move");
  }
  for (std::size_t i = 1; i < plans.size(); ++i) {
    add_companion(move, new_move(plans[i].id, find_text(member_at(plans[i].body, {"Labels"}),
                                                        trust::owner_label)));
    move.companions.back()->stops_because = plans[i].stops_because;
  }
  if (plans.size() > 1) move.remark = together_with(plans, move.id);
  return {};
}

void Mover::add_companion(Move& move, MoveStatus companion) {
  std::erase_if(moves_, [&companion](const auto& each) {
    return each->id == companion.id && each->has_ended();
  });
  auto known = std::ranges::find(moves_, companion.id, [](const auto& each) { return each->id; });
  if (known == moves_.end())
    known = moves_.insert(known, std::make_shared<Move>(std::move(companion)));
  (*known)->is_companion = true;
  (*known)->state = move.state;
  (*known)->to = move.to;
  (*known)->stopped_image.clear();
  move.companions.push_back(*known);
}

asio::awaitable<Result<void>> Mover::wait_for_last_move(Move& move) {
  const HostDaemon own = daemons_.own();
  const auto inspection = co_await own.inspect(move.id);
  if (!inspection) co_return inspection.error();
  const std::string token = text_at(*inspection, {"Config", "Labels", move_label});
  if (token.empty() || !is_hex(token)) co_return Result<void>();
  for (int look = 0; look < looks_at_last_move; ++look) {
    const auto mark = co_await own.find("/volumes/" + arrival_mark(token));
    if (!mark) co_return mark.error();
    if (mark->is_null()) co_return Result<void>();
    move.progress.step = "waiting for the end of its last move";
    co_await herd_.clock.sleep_for(end_again_after);
  }
  co_return Error(
      errc::declined,
      "its last move has not ended; if its old host is gone for good: docker volume rm " +
          arrival_mark(token));
}

asio::awaitable<Result<void>> Mover::fetch_image(Move& move) {
  if (!move.options.image) co_return Result<void>();
  const HostDaemon own = daemons_.own();
  const auto inspection = co_await own.inspect(move.id);
  if (!inspection) co_return inspection.error();
  const std::string image = image_wanted(origin_of(*inspection, json()), move.options);
  const TimePoint deadline = herd_.clock.now() + 3 * herd_.settings.pull_timeout;
  const json newer = co_await executor_.images().replacement_of(image);
  if (!newer.is_null()) {
    move.progress.step = "fetching " + image;
    const auto current = co_await executor_.images().bring_up_to_date(image, deadline);
    if (!current) co_return current.error();
  }
  if (move.options.image->empty()) co_return Result<void>();
  const auto here = co_await own.inspect_image(image);
  if (!here) co_return here.error();
  if (!here->is_null()) co_return Result<void>();
  move.progress.step = "fetching " + image;
  co_return co_await executor_.puller().pull(image, docker_client::Headers(), deadline);
}

/// The new container is created even when the quota is used up. So a user has one move at a time,
/// and none while they are over their quota.
asio::awaitable<Result<std::shared_ptr<void>>> Mover::wait_for_quota(Move& move) {
  std::shared_ptr<void> turn;
  const trust::User* user = users_of(herd_).find(move.user.name);
  // A controller's specification is not checked: it never needs more quota than the old container.
  if (move.user.is_admin() || user == nullptr || user->quota.empty() ||
      !move.options.specification.is_null())
    co_return turn;
  const trust::Quota quota = user->quota;
  for (;;) {
    turn = co_await engine_api::try_turn(daemons_.hosts(), herd_.clock, herd_.tasks,
                                         "moves of " + move.user.name);
    // The pause also lets the previous move's removal be counted.
    co_await herd_.clock.sleep_for(engine_api::turn_look);
    if (turn) break;
    move.progress.step = "waiting for its owner's other move";
  }
  if (auto within = co_await quotas_.is_within(move.user.name, quota); !within)
    co_return within.error();
  co_return turn;
}

/// Stops one copy of a service at a time: containers count as copies when they have the same owner
/// and image. A cluster's members do not wait here: their controller sets the order.
asio::awaitable<Result<std::vector<MovePlan>>> Mover::plan_when_its_turn(Move& move) {
  const HostDaemon own = daemons_.own();
  for (;;) {
    const auto containers = co_await own.get("/containers/json?all=1");
    if (!containers) co_return containers.error();
    auto plans = co_await plans_.read_group(move, *containers);
    if (!plans || plans->front().stops_because.empty() || !move.stopped_image.empty() ||
        move.is_companion || plans->front().specified_by)
      co_return plans;
    const std::string image = move.owner + "/" + find_text(plans->front().inspection, "Image");
    const auto is_stopped = [&image, &move](const auto& other) {
      return other->stopped_image == image && other->state == MoveState::moving &&
             !move.is_companion;
    };
    bool is_fresh = true;
    for (; std::ranges::any_of(moves_, is_stopped); is_fresh = false) {
      move.progress.step = "waiting for another container of its image";
      co_await herd_.clock.sleep_for(other_copy_look);
    }
    for (const auto& other : moves_) {
      if (other->stopped_image == image && other->state == MoveState::undecided)
        co_return Error(errc::declined,
                        "the move of " + other->name + ", which has the same image, is undecided");
    }
    if (!move.is_companion) move.stopped_image = image;
    if (is_fresh) co_return plans;
  }
}

/// True when the host has refused before the container was touched.
asio::awaitable<bool> Mover::try_host(std::shared_ptr<Move> move,
                                      const std::vector<MovePlan>& plans, HerdNode host) {
  const HostDaemon from = daemons_.own(), to = daemons_.of(std::move(host));
  MoveRecord record = new_record(herd_, plans, to.name());
  std::list<ContainerMove> steps;
  std::vector<ContainerMove*> group;
  group.push_back(&steps.emplace_back(herd_, executor_, from, to, plans.front(), record,
                                      move->progress, standbys_, drain_));
  for (std::size_t i = 1; i < plans.size(); ++i)
    group.push_back(&steps.emplace_back(herd_, executor_, from, to, plans[i],
                                        record.companions[i - 1], move->progress, standbys_,
                                        drain_));
  move->to = to.name();
  for (const auto& companion : move->companions) companion->to = to.name();
  move->arriving_name = record.arriving_name();
  auto done = co_await local_.write(stored_moves, record.volume_name(), stored_form_of(record));
  for (ContainerMove* each : group)
    if (done) done = co_await each->prepare();
  move->arriving_name.clear();
  const bool is_refused = !done;
  if (done && move->options.precopies) done = co_await group.front()->copy_ahead();
  for (ContainerMove* each : group)
    if (done) done = co_await each->check_unchanged();
  if (done && winds_down_) done = Error(errc::declined, "its agent stops");
  move->is_handed_over = done.has_value();
  if (done) done = co_await ContainerMove::hand_over(group);
  steps.clear();
  if (!move->is_handed_over) {  // The move has not stopped them, so a rollback must not start them.
    record.ran = false;
    for (MoveRecord& companion : record.companions) companion.ran = false;
  }
  co_return co_await end_try(std::move(move), std::move(record), std::move(done), is_refused);
}

asio::awaitable<Result<void>> Mover::carry_volume(std::shared_ptr<Move> move) {
  if (move->is_served) co_return co_await carry_served_volume(*move);
  const auto plan = co_await plan_unused_volume(herd_, daemons_, *move);
  if (!plan) co_return plan.error();
  if (plan->is_current) {
    move->state = MoveState::current;
    co_return Result<void>();
  }
  const std::vector plans(1, *plan);
  std::vector<FittingHost> hosts = hosts_.for_volume(move->options.to);
  prefer_standbys(hosts, standbys_, plan->copied_volume_names());
  if (hosts.empty()) co_return Error(errc::declined, "no other host is schedulable");
  bool tries_next = true;
  for (std::size_t i = 0; tries_next && i < std::min(hosts.size(), most_hosts_tried); ++i) {
    const HostDaemon from = daemons_.own(), to = daemons_.of(hosts[i].node);
    MoveRecord record = new_record(herd_, plans, to.name());
    move->to = to.name();
    auto done = co_await local_.write(stored_moves, record.volume_name(), stored_form_of(record));
    if (done)
      done = co_await copy_unused_volume(from, to, *plan, record, move->progress, standbys_);
    record.was_handed_over = done.has_value();
    tries_next = co_await end_try(move, std::move(record), done, !done);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> Mover::carry_served_volume(Move& move) {
  const std::string volume = move.id.substr(move.id.find(':') + 1);
  std::vector<FittingHost> hosts = hosts_.for_volume(move.options.to);
  std::erase_if(hosts, [](const FittingHost& host) { return !host.node.runs_services; });
  if (hosts.empty()) co_return Error(errc::declined, "no other host can take them");
  prefer_standbys(hosts, standbys_, {volume});
  move.to = hosts.front().node.view.name;
  auto done = co_await standbys_.switch_over(volume, move.to, move.progress);
  if (done) note(move, {MoveEnding::finish, true, ""});
  co_return done;
}

/// True when the next host is to be tried.
asio::awaitable<bool> Mover::end_try(std::shared_ptr<Move> move, MoveRecord record,
                                     Result<void> done, bool is_refused) {
  if (!done) move->error += (move->error.empty() ? "" : "; ") + done.error().message;
  move->progress.step = done ? "removing the old one" : "rolling back";
  // A call that broke off says nothing about the new container.
  const bool has_failed = !done && done.error().code == errc::declined;
  const MoveOutcome outcome =
      co_await end_move(herd_, daemons_, local_, standbys_, drain_, record, has_failed);
  const bool tries_next = is_refused && outcome.ending == MoveEnding::roll_back;
  if (!tries_next) note(*move, outcome);
  if (!outcome.is_over) herd_.tasks.spawn("end of a move", end_later(move, record));
  co_return tries_next;
}

/// The daemon continues a stop whose caller has died, and accepts no start meanwhile. So this waits
/// for the stop first.
asio::awaitable<void> Mover::resume(std::shared_ptr<Move> move, MoveRecord record) {
  const HostDaemon own = daemons_.own();
  const TimePoint begun = herd_.clock.now();
  std::vector<MoveRecord> members = record.companions;
  members.push_back(record);
  for (const MoveRecord& member : members) {
    for (bool may_stop = member.ran && !record.is_rolled_back; may_stop;) {
      const auto old = co_await own.inspect(member.id);
      may_stop = old && !member.starts_first && seen_in(*old).runs &&
                 herd_.clock.now() - begun < stop_timeout_of(*old) + 2 * end_again_after;
      if (may_stop) co_await herd_.clock.sleep_for(end_again_after);
    }
  }
  co_await end_later(std::move(move), std::move(record));
}

asio::awaitable<void> Mover::end_later(std::shared_ptr<Move> move, MoveRecord record) {
  for (;;) {
    const bool was_decided = record.is_rolled_back;
    const MoveOutcome outcome =
        co_await end_move(herd_, daemons_, local_, standbys_, drain_, record, false);
    if (!was_decided) {
      note(*move, outcome);
    } else if (outcome.is_over && !outcome.remark.empty()) {
      herd_.log->warn("a move has left something name={} remark={}", record.name,
                      loggable(outcome.remark, 512));
    }
    if (outcome.is_over) co_return;
    co_await herd_.clock.sleep_for(end_again_after);
  }
}

void Mover::note(Move& move, const MoveOutcome& outcome) {
  for (const auto& companion : move.companions) {
    companion->error = move.error;
    companion->progress = move.progress;
    note(*companion, outcome);
  }
  const MoveState before = move.state;
  // An update that succeeds keeps its plan's remark.
  if (outcome.ending != MoveEnding::finish || before != MoveState::moving ||
      !outcome.remark.empty())
    move.remark = outcome.remark;
  if (outcome.ending == MoveEnding::finish) {
    move.state = move.options.image ? MoveState::updated : MoveState::moved;
    move.error.clear();
    herd_.log->info("{} name={} to={} remark={}", move.options.image ? "updated" : "moved",
                    move.name, loggable(move.to), loggable(move.remark, 512));
    return;
  }
  move.state = outcome.ending == MoveEnding::wait ? MoveState::undecided : MoveState::failed;
  // Without an error the new container was ready, and the remark says what has happened since.
  if (move.error.empty())
    move.error = move.state == MoveState::undecided
                     ? "the move could not be finished yet"
                     : "it has stopped on " + move.to + ", or that host has not answered";
  if (move.state == before) return;
  herd_.log->warn("not {} name={} error={} remark={}", move.options.image ? "updated" : "moved",
                  move.name, loggable(move.error, 512), loggable(move.remark, 512));
}

}  // namespace dockherd::agent
