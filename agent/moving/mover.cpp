#include "agent/moving/mover.hpp"

#include <algorithm>
#include "agent/claims/user_rules.hpp"
#include "agent/moving/container_move.hpp"
#include "agent/moving/move_hosts.hpp"
#include "agent/moving/plan_reader.hpp"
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

MoveRecord record_for(const MovePlan& plan, const std::string& to, std::string token,
                      std::int64_t now_nano) {
  MoveRecord record;
  record.token = std::move(token);
  record.id = plan.id;
  record.name = plan.name;
  record.to = to;
  placement::VolumeHome home{to, engine_api::event_time_text(now_nano)};
  for (const json& volume : plan.copied_volumes) {
    record.volumes.push_back(find_text(volume, "Name"));
    // The newest label counts, and the last one may be of a host whose clock is ahead.
    const auto last = placement::read_home(home_of_volume(volume));
    home.chosen_when = std::max(home.chosen_when, last.chosen_when + "1");
  }
  record.home = home.label();
  record.restart_policy = member_at(plan.body, {"HostConfig", "RestartPolicy"});
  record.ran = plan.runs;
  record.stays = plan.stays;
  record.may_lose_files = plan.may_lose_files;
  record.starts_first = plan.starts_first();
  return record;
}

}  // namespace

void Mover::start() {
  herd_.tasks.spawn("moves that were left", recover());
}

asio::awaitable<void> Mover::recover() {
  const HostDaemon own(parts_);
  Result<std::vector<json>> volumes = Error();
  while (!volumes) {
    // The first pause lets the other hosts become known.
    co_await parts_.pause(end_again_after);
    if (herd_.own_status().daemon_up) volumes = co_await own.volumes_with(move_label);
  }
  for (const json& volume : *volumes) {
    auto record = record_in(volume);
    if (!record) continue;
    const auto move = std::make_shared<Move>(wish(record->id, record->owner));
    if (record->stays) move->options.image.emplace();
    move->name = record->name;
    move->to = record->to;
    move->error = "its agent ended during the move";
    move->state = record->is_taken_back ? MoveState::failed : MoveState::undecided;
    if (!record->is_taken_back) {
      std::erase_if(moves_, [&move](const auto& asked) { return asked->id == move->id; });
      moves_.push_back(move);
    }
    herd_.tasks.spawn("end of a move", resume(move, *std::move(record)));
  }
  has_recovered_ = true;
  begin_next();
}

MoveStatus Mover::wish(const std::string& id, std::string owner) const {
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
  for (const auto& move : moves_) all.push_back(*move);
  return all;
}

bool Mover::is_busy(std::string_view id) const {
  return std::any_of(moves_.begin(), moves_.end(), [id](const auto& move) {
    return move->id.starts_with(id) && !move->has_ended();
  });
}

json Mover::begin(std::vector<MoveStatus> wishes) {
  std::set<std::string> asked;
  for (const MoveStatus& wished : wishes) asked.insert(wished.id);
  std::map<std::string, std::shared_ptr<Move>> under_way;
  for (auto move = moves_.begin(); move != moves_.end();) {
    if (!(*move)->has_ended()) under_way.emplace((*move)->id, *move);
    const bool goes =
        (*move)->has_ended() && (asked.contains((*move)->id) || moves_.size() > most_moves_kept);
    move = goes ? moves_.erase(move) : std::next(move);
  }
  json rows = json::array();
  for (MoveStatus& wished : wishes) {
    auto& move = under_way[wished.id];
    if (move && (move->options.image != wished.options.image ||
                 (!wished.to.empty() && wished.to != move->to))) {
      wished.state = MoveState::failed;
      wished.error = "another move or update of it is under way";
      rows.push_back(wished.row(herd_.clock.now()));
      continue;
    }
    if (!move) move = moves_.emplace_back(std::make_shared<Move>(std::move(wished)));
    rows.push_back(move->row(herd_.clock.now()));
  }
  begin_next();
  return rows;
}

void Mover::cancel_waiting() {
  for (const auto& move : moves_) {
    if (move->state != MoveState::waiting) continue;
    move->state = MoveState::failed;
    move->error = "its host was put back into the pool";
  }
}

asio::awaitable<void> Mover::wind_down(TimePoint deadline) {
  winds_down_ = true;
  const auto is_touched = [](const auto& move) {
    return move->is_handed_over && move->state == MoveState::moving;
  };
  while (herd_.clock.now() < deadline && std::any_of(moves_.begin(), moves_.end(), is_touched))
    co_await parts_.pause(other_copy_look);
}

void Mover::begin_next() {
  if (!has_recovered_ || herd_.stopping || winds_down_) return;
  std::map<std::string, std::int64_t> moving;  // By user, so that none holds up another.
  for (const auto& move : moves_) moving[move->user.name] += move->state == MoveState::moving;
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
  const auto done = co_await carry_out(move);
  if (!done) move->error = done.error().message;
  if (move->state == MoveState::moving) note(*move, {MoveEnding::take_back, true, move->remark});
  begin_next();
}

/// Fails when no host was tried.
asio::awaitable<Result<void>> Mover::carry_out(std::shared_ptr<Move> move) {
  if (auto ended = co_await wait_for_last_move(*move); !ended) co_return ended;
  if (auto fetched = co_await fetch_image(*move); !fetched) co_return fetched;
  const auto turn = co_await wait_for_quota(*move);
  if (!turn) co_return turn.error();
  const auto plan = co_await plan_when_its_turn(*move);
  if (!plan) co_return plan.error();
  note_plan(*move, *plan);
  if (plan->is_current) co_return Result<void>();
  auto hosts = co_await fitting_hosts(parts_, *plan, move->options.to, Arrivals());
  if (!hosts) co_return hosts.error();
  Arrivals arrivals;
  for (const auto& other : moves_) {
    if (!other->arriving_name.empty() && !herd_.directory.named(other->arriving_name).found())
      ++arrivals[other->to];
  }
  rank_hosts(*hosts, herd_, arrivals);
  bool tries_next = true;
  for (std::size_t i = 0; tries_next && i < std::min(hosts->size(), most_hosts_tried); ++i)
    tries_next = co_await try_host(move, *plan, (*hosts)[i].node);
  co_return Result<void>();
}

asio::awaitable<Result<void>> Mover::wait_for_last_move(Move& move) {
  const HostDaemon own(parts_);
  const auto inspection = co_await own.inspect(move.id);
  if (!inspection) co_return inspection.error();
  const std::string token = find_text(member_at(*inspection, {"Config", "Labels"}), move_label);
  if (token.empty() || !is_hex(token)) co_return Result<void>();
  for (int look = 0; look < looks_at_last_move; ++look) {
    const auto mark = co_await own.find("/volumes/" + arrival_mark(token));
    if (!mark) co_return mark.error();
    if (mark->is_null()) co_return Result<void>();
    move.progress.step = "waiting for the end of its last move";
    co_await parts_.pause(end_again_after);
  }
  co_return Error(
      errc::declined,
      "its last move has not ended; if its old host is gone for good: docker volume rm " +
          arrival_mark(token));
}

asio::awaitable<Result<void>> Mover::fetch_image(Move& move) {
  const std::string image = move.options.image.value_or("");
  if (image.empty()) co_return Result<void>();
  const HostDaemon own(parts_);
  const auto here = co_await own.inspect_image(image);
  if (!here) co_return here.error();
  if (!here->is_null()) co_return Result<void>();
  move.progress.step = "fetching " + image;
  co_return co_await parts_.executor.puller().pull(
      image, docker_client::Headers(), herd_.clock.now() + 3 * herd_.settings.pull_timeout);
}

/// The new container is made even when the quota is used up. So a user has one move at a time, and
/// none while the last has left too much.
asio::awaitable<Result<std::shared_ptr<void>>> Mover::wait_for_quota(Move& move) {
  std::shared_ptr<void> turn;
  const trust::User* user = users_of(herd_).find(move.user.name);
  if (move.user.is_admin() || user == nullptr || user->quota.empty()) co_return turn;
  const trust::Quota quota = user->quota;
  for (;;) {
    turn = co_await engine_api::try_turn(parts_.hosts, herd_.clock, herd_.tasks,
                                         "moves of " + move.user.name);
    // Also lets the last move's removal be counted.
    co_await parts_.pause(engine_api::turn_look);
    if (turn) break;
    move.progress.step = "waiting for its owner's other move";
  }
  if (auto within = co_await parts_.quotas.is_within(move.user.name, quota); !within)
    co_return within.error();
  co_return turn;
}

/// Containers count as copies of one service when they have the same owner and image.
asio::awaitable<Result<MovePlan>> Mover::plan_when_its_turn(Move& move) {
  const HostDaemon own(parts_);
  for (;;) {
    const auto containers = co_await own.get("/containers/json?all=1");
    if (!containers) co_return containers.error();
    auto plan = co_await read_plan(own, move, *containers);
    if (!plan || plan->stops_because.empty() || !move.stopped_image.empty()) co_return plan;
    const std::string image = move.owner + "/" + find_text(plan->inspection, "Image");
    const auto is_stopped = [&image](const auto& other) {
      return other->stopped_image == image && other->state == MoveState::moving;
    };
    bool is_fresh = true;
    for (; std::any_of(moves_.begin(), moves_.end(), is_stopped); is_fresh = false) {
      move.progress.step = "waiting for another container of its image";
      co_await parts_.pause(other_copy_look);
    }
    for (const auto& other : moves_) {
      if (other->stopped_image == image && other->state == MoveState::undecided)
        co_return Error(errc::declined,
                        "the move of " + other->name + ", which has the same image, is undecided");
    }
    move.stopped_image = image;
    if (is_fresh) co_return plan;
  }
}

/// True when the host has refused before the container was touched.
asio::awaitable<bool> Mover::try_host(std::shared_ptr<Move> move, const MovePlan& plan,
                                      HerdNode host) {
  const HostDaemon from(parts_), to(parts_, std::move(host));
  const std::chrono::nanoseconds now = herd_.clock.wall_now().time_since_epoch();
  MoveRecord record =
      record_for(plan, to.name(), hex_of(herd_.random()).substr(0, 12), now.count());
  record.owner = move->owner;
  auto steps = std::make_unique<ContainerMove>(from, to, plan, record, move->progress);
  move->to = to.name();
  move->arriving_name = record.arriving_name();
  auto done = co_await from.post("/volumes/create", record_volume(record));
  if (done) done = co_await steps->prepare();
  move->arriving_name.clear();
  const bool is_refused = !done;
  if (done && move->options.precopies) done = co_await steps->copy_ahead();
  if (done) done = co_await steps->check_unchanged();
  if (done && winds_down_) done = Error(errc::declined, "its agent stops");
  move->is_handed_over = done.has_value();
  if (!done) record.ran = false;  // If it does not run, somebody else has stopped it.
  if (done) done = co_await steps->hand_over();
  steps.reset();
  if (!done) move->error += (move->error.empty() ? "" : "; ") + done.error().message;
  move->progress.step = done ? "removing the old one" : "taking it back";
  // A call that broke off says nothing about the new container.
  const bool has_failed = !done && done.error().code == errc::declined;
  const MoveOutcome outcome = co_await end_move(parts_, record, has_failed);
  const bool tries_next = is_refused && outcome.ending == MoveEnding::take_back;
  if (!tries_next) note(*move, outcome);
  if (!outcome.is_over) herd_.tasks.spawn("end of a move", end_later(move, record));
  co_return tries_next;
}

/// The daemon goes on with a stop whose caller has died, and takes no start meanwhile.
asio::awaitable<void> Mover::resume(std::shared_ptr<Move> move, MoveRecord record) {
  const HostDaemon own(parts_);
  const TimePoint begun = herd_.clock.now();
  bool may_stop = record.ran && !record.is_taken_back;
  while (may_stop) {
    const auto old = co_await own.inspect(record.id);
    may_stop = old && !record.starts_first && seen_in(*old).runs &&
               herd_.clock.now() - begun < stop_timeout_of(*old) + 2 * end_again_after;
    if (may_stop) co_await parts_.pause(end_again_after);
  }
  co_await end_later(std::move(move), std::move(record));
}

asio::awaitable<void> Mover::end_later(std::shared_ptr<Move> move, MoveRecord record) {
  for (;;) {
    const bool was_decided = record.is_taken_back;
    const MoveOutcome outcome = co_await end_move(parts_, record, false);
    if (!was_decided) {
      note(*move, outcome);
    } else if (outcome.is_over && !outcome.remark.empty()) {
      herd_.log->warn("a move has left something name={} remark={}", record.name,
                      loggable(outcome.remark, 512));
    }
    if (outcome.is_over) co_return;
    co_await parts_.pause(end_again_after);
  }
}

void Mover::note(Move& move, const MoveOutcome& outcome) {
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
  if (move.error.empty()) move.error = "it did not stay ready on " + move.to;
  if (move.state == before) return;
  herd_.log->warn("not {} name={} error={} remark={}", move.options.image ? "updated" : "moved",
                  move.name, loggable(move.error, 512), loggable(move.remark, 512));
}

}  // namespace dockherd::agent
