#include "agent/moving/mover.hpp"

#include <algorithm>
#include "agent/moving/volume_copy.hpp"
#include "base/hex.hpp"
#include "base/object_text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/event_query.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

using engine_api::HerdNode;

namespace {

constexpr std::size_t most_hosts_tried = 5;
constexpr std::size_t most_moves_kept = 1000;
constexpr std::chrono::seconds end_again_after{1};
constexpr std::chrono::milliseconds other_copy_look{100};

/// The entries of "Volumes" in a daemon's answer.
std::vector<json> volumes_in(std::string_view answer) {
  std::vector<json> volumes;
  const auto object = ObjectText::sliced(answer);
  const auto entries = object ? elements_of(object->find("Volumes")) : std::nullopt;
  for (const std::string_view entry : entries.value_or(std::vector<std::string_view>())) {
    if (auto volume = parse_json(entry)) volumes.push_back(std::move(*volume));
  }
  return volumes;
}

/// `usage`: the volumes of GET /system/df.
std::uint64_t bytes_to_copy(const MovePlan& plan, const std::vector<json>& usage) {
  std::uint64_t bytes = 0;
  for (const json& copied : plan.copied_volumes) {
    for (const json& volume : usage) {
      const json& size = member_at(volume, {"UsageData", "Size"});
      if (find_text(volume, "Name") == find_text(copied, "Name") && size.is_number_unsigned())
        bytes += size.get<std::uint64_t>();
    }
  }
  return bytes;
}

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
  record.starts_first = plan.starts_first();
  return record;
}

bool has_id(const std::vector<std::string>& ids, const HerdNode& node) {
  return std::find(ids.begin(), ids.end(), node.view.id) != ids.end();
}

}  // namespace

void Mover::start() {
  herd_.tasks.spawn("moves that were left", recover());
}

asio::awaitable<void> Mover::recover() {
  const HostDaemon own(context_, context_.herd.self());
  const json filters{{"label", json::array({move_label})}};
  Result<std::string> list = Error();
  while (!list && list.error().docker_status != 404) {
    // The first pause lets the other hosts become known.
    co_await herd_.clock.sleep_until(herd_.clock.now() + end_again_after);
    if (herd_.own_status().daemon_up)
      list = co_await own.get("/volumes?filters=" + docker_client::url_encode(dump_json(filters)));
  }
  for (const json& volume : volumes_in(list ? *list : "")) {
    auto record = record_in(volume);
    if (!record) continue;
    const auto move = make_move(record->id, MoveOptions());
    move->name = record->name;
    move->to = record->to;
    move->error = "its agent ended during the move";
    move->state = record->is_taken_back ? State::failed : State::undecided;
    if (!record->is_taken_back) {
      std::erase_if(moves_, [&move](const auto& asked) { return asked->id == move->id; });
      moves_.push_back(move);
    }
    herd_.tasks.spawn("end of a move", resume(move, *std::move(record)));
  }
  has_recovered_ = true;
  begin_next();
}

std::shared_ptr<Mover::Move> Mover::make_move(const std::string& id,
                                              const MoveOptions& options) const {
  auto move = std::make_shared<Move>();
  move->id = id;
  move->options = options;
  const auto names = herd_.directory.names_of(herd_.self(), id);
  move->name = names.empty() ? id.substr(0, 12) : names.front();
  return move;
}

json Mover::row_of(const Move& move) const {
  constexpr const char* states[] = {"planned", "waiting", "moving", "undecided", "moved", "failed"};
  return {{"id", move.id},
          {"name", move.name},
          {"from", herd_.settings.hostname},
          {"to", move.to},
          {"state", states[static_cast<std::size_t>(move.state)]},
          {"step", move.state == State::moving ? move.progress.step : ""},
          {"bytes", move.progress.bytes},
          {"stops_because", move.stops_because},
          {"error", move.error},
          {"remark", move.remark}};
}

json Mover::list() const {
  json rows = json::array();
  for (const auto& move : moves_) rows.push_back(row_of(*move));
  return rows;
}

json Mover::begin(const std::vector<std::string>& containers, const MoveOptions& options) {
  const std::set<std::string> asked(containers.begin(), containers.end());
  std::map<std::string, std::shared_ptr<Move>> under_way;
  for (auto move = moves_.begin(); move != moves_.end();) {
    if (!(*move)->has_ended()) under_way.emplace((*move)->id, *move);
    const bool goes =
        (*move)->has_ended() && (asked.contains((*move)->id) || moves_.size() > most_moves_kept);
    move = goes ? moves_.erase(move) : std::next(move);
  }
  json rows = json::array();
  for (const std::string& id : containers) {
    if (!under_way.contains(id)) under_way[id] = moves_.emplace_back(make_move(id, options));
    rows.push_back(row_of(*under_way[id]));
  }
  begin_next();
  return rows;
}

void Mover::cancel_waiting() {
  for (const auto& move : moves_) {
    if (move->state != State::waiting) continue;
    move->state = State::failed;
    move->error = "its host was put back into the pool";
  }
}

void Mover::begin_next() {
  if (!has_recovered_ || herd_.stopping) return;
  auto moving = std::count_if(moves_.begin(), moves_.end(),
                              [](const auto& move) { return move->state == State::moving; });
  for (const auto& move : moves_) {
    if (move->state != State::waiting || moving >= move->options.parallel) continue;
    ++moving;
    move->state = State::moving;
    move->progress.step = "choosing a host";
    herd_.tasks.spawn("move", run(move));
  }
}

asio::awaitable<json> Mover::preview(std::vector<std::string> containers, MoveOptions options) {
  const HostDaemon own(context_, context_.herd.self());
  std::optional<std::vector<json>> usage;
  Loads planned;
  json rows = json::array();
  for (const std::string& id : containers) {
    const auto move = make_move(id, options);
    const auto plan = co_await read_plan(own, id, options);
    Result<std::vector<HerdNode>> hosts = plan ? Error() : plan.error();
    if (plan) hosts = co_await fitting_hosts(*plan, options.to, &planned);
    move->state = hosts ? State::planned : State::failed;
    if (hosts && !usage && !plan->copied_volumes.empty()) {
      const auto sizes = co_await own.get("/system/df?type=volume");
      usage = volumes_in(sizes ? *sizes : "");
    }
    if (hosts) {
      move->to = hosts->front().view.name;
      move->stops_because = plan->stops_because;
      if (usage) move->progress.bytes = bytes_to_copy(*plan, *usage);
      ++planned[move->to];
    } else {
      move->error = hosts.error().message;
    }
    rows.push_back(row_of(*move));
  }
  co_return rows;
}

/// The best first; never none. `planned`: what a preview has given out so far, or null.
asio::awaitable<Result<std::vector<HerdNode>>> Mover::fitting_hosts(const MovePlan& plan,
                                                                    std::string named,
                                                                    const Loads* planned) {
  const HerdNode self = context_.herd.self();
  if (named == self.view.name) co_return Error(errc::declined, "it is on " + named + " already");
  json body = plan.body;
  auto rules = placement::read_create_rules(body);
  if (!rules) co_return rules.error();
  rules->volumes.clear();  // They go along.
  const auto choice = co_await hosts_.find(*std::move(rules), body, "");
  if (!choice) co_return choice.error();
  placement::FilterOutcome others;
  others.refusals = choice->refusals;
  Loads coming = planned == nullptr ? Loads() : *planned;
  for (const auto& move : moves_) coming[move->to] += move->is_arriving ? 1u : 0u;
  std::vector<HerdNode> hosts;
  for (HerdNode& node : context_.herd.nodes()) {
    const std::string name = node.view.name;
    if (node.self || !has_id(choice->eligible, node) || (!named.empty() && name != named)) continue;
    node.containers += coming[name];
    if (node.facts.architecture != self.facts.architecture) {
      others.refusals.push_back({name, "its architecture is " + node.facts.architecture});
    } else if (!choice->linked_networks.empty() && !node.links_networks) {
      others.refusals.push_back({name, "it has no dockherd-net"});
    } else {
      hosts.push_back(std::move(node));
    }
  }
  std::erase_if(others.refusals,
                [&named](const auto& refusal) { return !named.empty() && refusal.host != named; });
  if (hosts.empty()) co_return Error(errc::declined, placement::no_host_text(others));
  const auto rank = [&choice](const HerdNode& node) {
    return std::pair(!has_id(choice->preferred, node), node.containers);
  };
  std::stable_sort(hosts.begin(), hosts.end(),
                   [&rank](const auto& a, const auto& b) { return rank(a) < rank(b); });
  hosts.resize(std::min(hosts.size(), most_hosts_tried));
  co_return hosts;
}

asio::awaitable<void> Mover::run(std::shared_ptr<Move> move) {
  const HostDaemon own(context_, context_.herd.self());
  const auto plan = co_await read_plan(own, move->id, move->options);
  Result<std::vector<HerdNode>> hosts = plan ? Error() : plan.error();
  if (plan) {
    move->stops_because = plan->stops_because;
    co_await wait_for_other_copies(*move, *plan);
    hosts = co_await fitting_hosts(*plan, move->options.to, nullptr);
  }
  if (!hosts) move->error = hosts.error().message;
  bool tries_next = hosts.has_value();
  for (std::size_t i = 0; tries_next && i < hosts->size(); ++i)
    tries_next = co_await try_host(move, *plan, (*hosts)[i]);
  if (move->state == State::moving) note(*move, {MoveEnding::take_back, true, move->remark});
  move->stopped_service.clear();
  begin_next();
}

/// Containers count as copies of one service when they have the same image.
asio::awaitable<void> Mover::wait_for_other_copies(Move& move, const MovePlan& plan) {
  if (plan.stops_because.empty()) co_return;
  const std::string service = find_text(plan.inspection, "Image");
  const auto is_stopped = [&service](const auto& other) {
    return other->stopped_service == service;
  };
  while (std::any_of(moves_.begin(), moves_.end(), is_stopped)) {
    move.progress.step = "waiting for another container of its image";
    co_await herd_.clock.sleep_until(herd_.clock.now() + other_copy_look);
  }
  move.stopped_service = service;
}

/// True when the host has refused before the container was touched.
asio::awaitable<bool> Mover::try_host(std::shared_ptr<Move> move, const MovePlan& plan,
                                      HerdNode host) {
  const HostDaemon from(context_, context_.herd.self()), to(context_, std::move(host));
  MoveRecord record =
      record_for(plan, to.name(), hex_of(herd_.random()).substr(0, 12), context_.wall_nano());
  record.may_lose_files = move->options.order == MoveOrder::start_first;
  ContainerMove steps(from, to, plan, record, move->progress);
  move->to = to.name();
  move->is_arriving = true;
  auto done = co_await from.post("/volumes/create", record_volume(record));
  if (done) done = co_await steps.prepare();
  move->is_arriving = false;
  const bool is_untouched = !done;
  if (done) done = co_await steps.hand_over();
  if (!done) move->error += (move->error.empty() ? "" : "; ") + done.error().message;
  move->progress.step = done ? "removing the old one" : "taking it back";
  // A call that broke off says nothing about the new container.
  const bool has_failed = !done && done.error().code == errc::declined;
  const MoveOutcome outcome = co_await end_move(context_, record, has_failed);
  const bool tries_next = is_untouched && outcome.ending == MoveEnding::take_back;
  if (!tries_next) note(*move, outcome);
  if (!outcome.is_over) herd_.tasks.spawn("end of a move", end_later(move, record));
  co_return tries_next;
}

/// The daemon goes on with a stop whose caller has died, and takes no start meanwhile.
asio::awaitable<void> Mover::resume(std::shared_ptr<Move> move, MoveRecord record) {
  const HostDaemon own(context_, context_.herd.self());
  const TimePoint begun = herd_.clock.now();
  bool may_stop = record.ran && !record.is_taken_back;
  while (may_stop) {
    const auto old = co_await own.inspect(record.id);
    may_stop = old && !record.starts_first && seen_in(*old).runs &&
               herd_.clock.now() - begun < stop_timeout_of(*old) + 2 * end_again_after;
    if (may_stop) co_await herd_.clock.sleep_until(herd_.clock.now() + end_again_after);
  }
  co_await end_later(std::move(move), std::move(record));
}

asio::awaitable<void> Mover::end_later(std::shared_ptr<Move> move, MoveRecord record) {
  for (;;) {
    const bool was_decided = record.is_taken_back;
    const MoveOutcome outcome = co_await end_move(context_, record, false);
    if (!was_decided) {
      note(*move, outcome);
    } else if (outcome.is_over && !outcome.remark.empty()) {
      herd_.log->warn("a move has left something name={} remark={}", record.name,
                      loggable(outcome.remark, 512));
    }
    if (outcome.is_over) co_return;
    co_await herd_.clock.sleep_until(herd_.clock.now() + end_again_after);
  }
}

void Mover::note(Move& move, const MoveOutcome& outcome) {
  const State before = move.state;
  move.remark = outcome.remark;
  if (outcome.ending == MoveEnding::finish) {
    move.state = State::moved;
    move.error.clear();
    herd_.log->info("moved name={} to={} remark={}", move.name, loggable(move.to),
                    loggable(move.remark, 512));
    return;
  }
  move.state = outcome.ending == MoveEnding::wait ? State::undecided : State::failed;
  if (move.error.empty()) move.error = "it did not stay ready on " + move.to;
  if (move.state == before) return;
  herd_.log->warn("not moved name={} error={} remark={}", move.name, loggable(move.error, 512),
                  loggable(move.remark, 512));
}

}  // namespace dockherd::agent
