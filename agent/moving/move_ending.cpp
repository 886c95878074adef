#include "agent/moving/move_ending.hpp"

#include "agent/moving/container_move.hpp"
#include "agent/moving/plan_reader.hpp"
#include "agent/moving/volume_copy.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/move_names.hpp"
#include "base/text.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

/// By then all hosts' entries and name servers lead to the new container.
constexpr std::chrono::milliseconds clients_follow_in{1500};

asio::awaitable<Result<void>> stop_for_good(const HostDaemon& host, std::string id) {
  auto done = co_await host.tell(id, "update", never_restarting());
  if (done) done = co_await host.tell(id, "stop");
  co_return done;
}

/// One try.
class EndOfMove {
 public:
  EndOfMove(const MoveParts& parts, MoveRecord& record, bool has_failed)
      : parts_(parts), record_(record), has_failed_(has_failed), from_(parts) {
    for (engine_api::HerdNode& node : parts.hosts.nodes()) {
      if (node.view.name == record.to && node.daemon_up) to_.emplace(parts, std::move(node));
    }
  }

  asio::awaitable<MoveOutcome> run();

 private:
  asio::awaitable<void> find_successor();
  asio::awaitable<Result<void>> remove_records();
  asio::awaitable<Result<void>> finish(json inspection);
  asio::awaitable<Result<void>> empty_old_volume(std::string name);
  asio::awaitable<Result<void>> take_back();
  asio::awaitable<Result<void>> restore_old();
  asio::awaitable<Result<void>> clear_new_host(bool discards);
  asio::awaitable<Result<void>> remove_copy(std::string name);
  asio::awaitable<Result<void>> retire(const HostDaemon& host, SeenContainer container);

  const MoveParts& parts_;
  MoveRecord& record_;
  bool has_failed_;
  HostDaemon from_;
  std::optional<HostDaemon> to_;
  SeenContainer old_;
  std::optional<SeenContainer> successor_;
  MoveOutcome outcome_;
};

asio::awaitable<MoveOutcome> EndOfMove::run() {
  if (record_.is_taken_back) outcome_.ending = MoveEnding::take_back;
  const auto inspection = co_await from_.inspect(record_.id);
  if (!inspection) {
    outcome_.remark = inspection.error().message;
    co_return outcome_;
  }
  old_ = seen_in(*inspection);
  if (!record_.is_taken_back && is_leaving(old_.name, old_.id)) record_.was_handed_over = true;
  co_await find_successor();
  const MoveEnding ending = ending_of(record_, old_, successor_, has_failed_);
  if (ending == MoveEnding::wait) {
    outcome_.remark = successor_ ? "it is not ready on " + record_.to
                                 : "it may run on " + record_.to + ", which does not answer";
    if (!old_.id.empty()) outcome_.remark += "; starting " + old_.name + " takes the move back";
    co_return outcome_;
  }
  const auto freed = co_await remove_carrier(from_, record_);
  Result<void> done = freed;
  if (ending == MoveEnding::take_back) done = co_await take_back();
  if (done) done = freed;
  if (done && ending == MoveEnding::finish) done = co_await finish(*inspection);
  co_await from_.remove("/images/" + record_.committed_image() + "?noprune=1");
  if (done) done = co_await remove_records();
  if (done || record_.is_taken_back) outcome_.ending = ending;
  if (!done) outcome_.remark = done.error().message;
  outcome_.is_over = done.has_value();
  co_return outcome_;
}

/// The record of a take-back may be there although the call that made it has failed.
asio::awaitable<Result<void>> EndOfMove::remove_records() {
  MoveRecord back = record_;
  back.is_taken_back = true;
  Result<void> done;
  if (to_) done = co_await to_->remove("/volumes/" + arrival_mark(record_.token));
  if (done && !record_.is_taken_back)
    done = co_await from_.remove("/volumes/" + back.volume_name());
  if (done) done = co_await from_.remove("/volumes/" + record_.volume_name());
  co_return done;
}

asio::awaitable<void> EndOfMove::find_successor() {
  if (!to_) {
    const Herd& herd = parts_.herd;
    for (const LostNode& lost : herd.nodes.lost(herd.clock.now(), NodeTable::Forgotten::included)) {
      if (lost.forgotten && lost.hostname == record_.to) successor_ = SeenContainer();
    }
    co_return;
  }
  const std::vector<std::string> names{record_.arriving_name(), record_.name};
  for (const std::string& name : names) {
    const auto found = co_await to_->inspect(name);
    if (!found) co_return;
    if (member_at(*found, {"Config", "Labels", move_label}) != record_.token) continue;
    const json restarts = member_at(*found, {"RestartCount"});
    Result<json> later = found;
    if (restarts > 0 && !has_failed_) {  // One that crashes again and again runs now and then.
      co_await parts_.pause(runs_for);
      later = co_await to_->inspect(name);
    }
    if (!later) co_return;
    successor_ = seen_in(*later);
    if (member_at(*later, {"RestartCount"}) != restarts) successor_->runs = false;
    co_return;
  }
  successor_ = SeenContainer();
}

asio::awaitable<Result<void>> EndOfMove::finish(json inspection) {
  auto done = co_await remove_carrier(*to_, record_);
  if (done && old_.runs) {
    co_await parts_.pause(clients_follow_in);
    done = co_await from_.tell(old_.id, "stop");
  }
  if (done && !old_.id.empty() && record_.starts_first && !record_.may_lose_files) {
    const auto changes = co_await changes_of(from_, inspection);
    if (!changes) co_return changes.error();
    if (!changes->data.empty()) {
      // Without its leaving name the record would say that the move is to be taken back.
      done = co_await remove_records();
      if (done) done = co_await retire(from_, old_);
      co_return done;
    }
  }
  if (done) done = co_await from_.remove("/containers/" + record_.id);
  for (const std::string& volume : record_.volumes) {
    if (done) done = co_await empty_old_volume(volume);
  }
  co_return done;
}

/// A volume with a home stays as an empty one. Its label tells the new home, also while that is
/// away.
asio::awaitable<Result<void>> EndOfMove::empty_old_volume(std::string name) {
  const auto volume = co_await from_.find("/volumes/" + name);
  if (!volume) co_return volume.error();
  const std::string home = home_of_volume(*volume);
  const bool is_newer =
      placement::read_home(home).chosen_when >= placement::read_home(record_.home).chosen_when;
  if (volume->is_null() || is_newer) co_return Result<void>();
  auto done = co_await from_.remove("/volumes/" + name);
  if (!done && done.error().docker_status == 409) {
    outcome_.remark = "another container on " + from_.name() + " has the old volume " + name;
    co_return Result<void>();
  }
  if (done && !home.empty())
    done = co_await from_.post("/volumes/create", volume_like(*volume, record_.home));
  co_return done;
}

/// The old container runs again before the new host is cleared, which may be away for long.
asio::awaitable<Result<void>> EndOfMove::take_back() {
  const bool discards = successor_ && may_discard(record_, old_, *successor_, has_failed_);
  Result<void> cleared = Error(errc::not_sent, record_.to + " is cleared when it answers");
  Result<void> done;
  if (record_.stays) {  // The new one may have the name.
    if (!successor_) co_return cleared;
    if (successor_->has_run) done = co_await stop_for_good(*to_, successor_->id);
    if (done) done = co_await clear_new_host(discards);
    if (done) done = co_await restore_old();
    co_return done;
  }
  const bool both_might_write = record_.was_handed_over && !record_.starts_first;
  if (both_might_write && successor_ && !successor_->id.empty())
    done = co_await stop_for_good(*to_, successor_->id);
  if (done && !record_.is_taken_back) done = co_await restore_old();
  if (!done) co_return done;
  if (successor_) cleared = co_await clear_new_host(discards);
  if (cleared || record_.is_taken_back) co_return cleared;
  MoveRecord rest = record_;
  rest.is_taken_back = true;
  if (discards) rest.was_handed_over = false;
  done = co_await from_.post("/volumes/create", record_volume(rest));
  if (done) done = co_await from_.remove("/volumes/" + record_.volume_name());
  if (!done) co_return done;
  record_ = std::move(rest);
  co_return cleared;
}

asio::awaitable<Result<void>> EndOfMove::restore_old() {
  Result<void> done;
  if (old_.id.empty()) co_return done;
  if (is_leaving(old_.name, old_.id)) {
    // While this agent was away, the new container may have been replaced, or moved on.
    const auto holder = co_await parts_.hosts.find(record_.name);
    const bool is_replaced =
        holder && holder->id != old_.id &&
        (successor_ ? holder->id != successor_->id : holder->node.view.name != record_.to);
    if (is_replaced) co_return co_await retire(from_, old_);
    // Started first: only its leaving name tells the next agent that it may have been stopped.
    if (record_.starts_first && record_.ran) done = co_await from_.tell(old_.id, "start");
    if (done) done = co_await from_.tell(old_.id, "rename?name=" + record_.name);
  }
  if (record_.starts_first) co_return done;
  if (done) done = co_await from_.tell(old_.id, "update", restarting_by(record_.restart_policy));
  if (done && record_.ran) done = co_await from_.tell(old_.id, "start");
  co_return done;
}

asio::awaitable<Result<void>> EndOfMove::clear_new_host(bool discards) {
  if (!to_) co_return Result<void>();  // It is forgotten.
  auto done = co_await remove_carrier(*to_, record_);
  if (done && !successor_->id.empty() && !discards) done = co_await retire(*to_, *successor_);
  if (!discards && !record_.volumes.empty()) {
    outcome_.remark += std::string(outcome_.remark.empty() ? "" : "; ") +
                       "new containers get the volumes " + join(record_.volumes) + " of " +
                       record_.to + " until you remove them there";
  }
  if (!done || !discards) co_return done;
  if (!successor_->id.empty()) done = co_await to_->discard(successor_->id);
  for (const std::string& name : record_.volumes) {
    if (done) done = co_await remove_copy(name);
  }
  co_await to_->remove("/images/" + record_.committed_image() + "?noprune=1");
  co_return done;
}

/// A copy stays when the original is gone, as after a prune, or when somebody has begun to use it.
asio::awaitable<Result<void>> EndOfMove::remove_copy(std::string name) {
  const auto copy = co_await to_->find("/volumes/" + name);
  if (!copy) co_return copy.error();
  if (home_of_volume(*copy) != record_.home) co_return Result<void>();
  const auto original = co_await from_.find("/volumes/" + name);
  if (!original) co_return original.error();
  if (!original->is_null()) {
    auto removed = co_await to_->remove("/volumes/" + name);
    if (removed || removed.error().docker_status != 409) co_return removed;
  }
  outcome_.remark = "what was copied of the volume " + name + " is kept on " + record_.to;
  co_return Result<void>();
}

/// Keeps a container, stopped and under another name: it may have files that the other one lacks.
asio::awaitable<Result<void>> EndOfMove::retire(const HostDaemon& host, SeenContainer container) {
  const std::string name = record_.name + std::string(retired_mark) + container.id.substr(0, 12);
  auto done = co_await stop_for_good(host, container.id);
  if (done) done = co_await host.tell(container.id, "rename?name=" + name);
  outcome_.remark = name + " is kept on " + host.name() + ": it may have written files meanwhile";
  co_return done;
}

}  // namespace

asio::awaitable<MoveOutcome> end_move(const MoveParts& parts, MoveRecord& record, bool has_failed) {
  EndOfMove end(parts, record, has_failed);
  co_return co_await end.run();
}

}  // namespace dockherd::agent
