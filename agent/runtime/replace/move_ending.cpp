#include "agent/runtime/replace/move_ending.hpp"

#include <algorithm>

#include "agent/runtime/replace/container_move.hpp"
#include "agent/runtime/replace/plan_reader.hpp"
#include "agent/runtime/replace/volume_copy.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/move_names.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

/// For clients that the herd does not route, such as those of a proxy that follows Docker's events.
constexpr std::chrono::milliseconds clients_follow_in{1500};

asio::awaitable<Result<void>> stop_for_good(const HostDaemon& host, std::string id) {
  auto done = co_await host.tell(id, "update", never_restarting());
  if (done) done = co_await host.tell(id, "stop");
  co_return done;
}

/// One attempt to finish or roll back a move.
class EndOfMove {
 public:
  EndOfMove(Herd& herd, const Daemons& daemons, LocalStore& local, StandbyPort& standbys,
            ClientDrain& drain, MoveRecord& record, bool has_failed)
      : herd_(herd),
        daemons_(daemons),
        standbys_(standbys),
        drain_(drain),
        local_(local),
        record_(record),
        has_failed_(has_failed),
        from_(daemons.own()) {
    for (engine_api::HerdNode& node : daemons.hosts().nodes()) {
      if (node.view.name == record.to && node.daemon_up) to_ = daemons.of(std::move(node));
    }
    for (const LostNode& lost : herd.nodes.lost(herd.clock.now(), NodeTable::Forgotten::included))
      is_forgotten_ = is_forgotten_ || (!to_ && lost.forgotten && lost.hostname == record.to);
    if (!record.id.empty()) members_.push_back({&record});
    for (MoveRecord& companion : record.companions) members_.push_back({&companion});
  }

  asio::awaitable<MoveOutcome> run();

 private:
  struct Member {
    MoveRecord* record;
    json inspection = {};  // The old container's.
    SeenContainer old = {};
    std::optional<SeenContainer> successor = {};  // Nothing while its host does not answer.
  };

  asio::awaitable<Result<MoveEnding>> decide();
  asio::awaitable<void> find_successor(Member& member);
  asio::awaitable<bool> start_the_rest();
  bool sees_new_host() const;
  asio::awaitable<Result<void>> remove_records();
  asio::awaitable<Result<void>> finish();
  asio::awaitable<Result<void>> remove_old(const Member& member);
  asio::awaitable<Result<void>> empty_old_volume(std::string name);
  asio::awaitable<Result<void>> roll_back();
  asio::awaitable<Result<void>> restore_old(const Member& member);
  asio::awaitable<Result<void>> clear_new_host(bool discards);
  asio::awaitable<Result<void>> remove_copy(std::string name);
  asio::awaitable<Result<void>> retire(const HostDaemon& host, std::string name, std::string id);

  Herd& herd_;
  const Daemons& daemons_;
  StandbyPort& standbys_;
  ClientDrain& drain_;
  LocalStore& local_;
  MoveRecord& record_;
  bool has_failed_;
  HostDaemon from_;
  std::optional<HostDaemon> to_;
  bool is_forgotten_ = false;  // The new host is forgotten.
  std::vector<Member> members_;
  MoveOutcome outcome_;
};

asio::awaitable<MoveOutcome> EndOfMove::run() {
  if (record_.is_rolled_back) outcome_.ending = MoveEnding::roll_back;
  const auto ending = co_await decide();
  if (!ending) {
    outcome_.remark = ending.error().message;
    co_return outcome_;
  }
  if (*ending == MoveEnding::wait) {
    outcome_.remark = sees_new_host() ? "it is not ready on " + record_.to
                                      : "it may run on " + record_.to + ", which does not answer";
    if (!members_.empty() && !members_.front().old.id.empty())
      outcome_.remark += "; starting " + members_.front().old.name + " rolls the move back";
    co_return outcome_;
  }
  for (const Member& member : members_) co_await drain_.remove_helper(member.record->id);
  const auto freed = co_await remove_volume_sync(from_, record_);
  Result<void> done = freed;
  if (*ending == MoveEnding::roll_back) done = co_await roll_back();
  if (done) done = freed;
  if (done && *ending == MoveEnding::finish) done = co_await finish();
  for (const Member& member : members_)
    co_await from_.remove("/images/" + member.record->committed_image() + "?noprune=1");
  if (done) done = co_await remove_records();
  if (done || record_.is_rolled_back) outcome_.ending = *ending;
  if (!done) outcome_.remark = done.error().message;
  outcome_.is_over = done.has_value();
  co_return outcome_;
}

bool EndOfMove::sees_new_host() const {
  return (to_ || is_forgotten_) && std::ranges::all_of(members_, [](const Member& each) {
           return each.successor.has_value();
         });
}

asio::awaitable<Result<MoveEnding>> EndOfMove::decide() {
  if (members_.empty()) {
    // Only the agent that has copied the volume knows that the copy is whole.
    if (!record_.was_handed_over || record_.is_rolled_back || is_forgotten_)
      co_return MoveEnding::roll_back;
    co_return to_ ? MoveEnding::finish : MoveEnding::wait;
  }
  for (Member& member : members_) {
    auto inspection = co_await from_.inspect(member.record->id);
    if (!inspection) co_return inspection.error();
    member.inspection = *std::move(inspection);
    member.old = seen_in(member.inspection);
    if (!record_.is_rolled_back && is_leaving(member.old.name, member.old.id))
      record_.was_handed_over = true;
  }
  std::vector<MoveEnding> endings;
  bool is_finishing = false;
  for (Member& member : members_) {
    member.record->was_handed_over = record_.was_handed_over;
    member.record->is_rolled_back = record_.is_rolled_back;
    co_await find_successor(member);
    endings.push_back(ending_of(*member.record, member.old, member.successor, has_failed_));
    is_finishing = is_finishing || (member.old.id.empty() && endings.back() == MoveEnding::finish);
  }
  if (!sees_new_host() && is_finishing) co_return MoveEnding::wait;
  const bool has_started_some = co_await start_the_rest();
  co_return has_started_some ? MoveEnding::wait : ending_of_group(endings, is_finishing);
}

/// The agent may have died between the starts of a group's containers. Those that run may have
/// written data, so the move continues, unless the daemon refuses a start.
asio::awaitable<bool> EndOfMove::start_the_rest() {
  const auto has_left = [](const Member& each) {
    return is_leaving(each.old.name, each.old.id) && !each.old.runs;
  };
  const auto has_run = [](const Member& each) { return each.successor && each.successor->has_run; };
  if (has_failed_ || record_.is_rolled_back || !to_ || !sees_new_host() ||
      !std::ranges::all_of(members_, has_left) || std::ranges::none_of(members_, has_run))
    co_return false;
  bool has_started = false;
  for (const Member& member : members_) {
    if (!member.record->ran || has_run(member) || member.successor->id.empty()) continue;
    const auto started = co_await to_->tell(member.successor->id, "start");
    has_started = has_started || started || started.error().code != errc::docker_refused;
  }
  co_return has_started;
}

/// The rollback's record may exist even though the call that wrote it has failed.
asio::awaitable<Result<void>> EndOfMove::remove_records() {
  MoveRecord back = record_;
  back.is_rolled_back = true;
  Result<void> done;
  for (const Member& member : members_) {
    if (done && to_) done = co_await to_->remove("/volumes/" + arrival_mark(member.record->token));
  }
  if (done && !record_.is_rolled_back)
    done = co_await local_.remove(stored_moves, back.volume_name());
  if (done) done = co_await local_.remove(stored_moves, record_.volume_name());
  co_return done;
}

asio::awaitable<void> EndOfMove::find_successor(Member& member) {
  if (is_forgotten_) member.successor = SeenContainer();
  if (!to_) co_return;
  const MoveRecord& record = *member.record;
  const std::vector<std::string> names{record.arriving_name(), record.name};
  for (const std::string& name : names) {
    const auto found = co_await to_->inspect(name);
    if (!found) co_return;
    if (member_at(*found, {"Config", "Labels", move_label}) != record.token) continue;
    const json restarts = member_at(*found, {"RestartCount"});
    Result<json> later = found;
    if (restarts > 0 && !has_failed_) {
      // A container in a crash loop runs now and then, so look twice.
      co_await herd_.clock.sleep_for(runs_for);
      later = co_await to_->inspect(name);
    }
    if (!later) co_return;
    member.successor = seen_in(*later);
    if (member_at(*later, {"RestartCount"}) != restarts) member.successor->runs = false;
    co_return;
  }
  member.successor = SeenContainer();
}

/// Creates that mount the volumes are refused while a volume sync container exists. When only
/// volumes move, the one on the new host therefore stays until the old volume is gone.
asio::awaitable<Result<void>> EndOfMove::finish() {
  auto done = co_await standbys_.finish_move(record_);
  if (done && !members_.empty()) done = co_await remove_volume_sync(*to_, record_);
  for (const Member& member : members_) {
    if (done && !member.old.id.empty()) done = co_await remove_old(member);
  }
  for (const std::string& volume : record_.volumes) {
    if (done) done = co_await empty_old_volume(volume);
  }
  if (done && members_.empty()) done = co_await remove_volume_sync(*to_, record_);
  co_return done;
}

asio::awaitable<Result<void>> EndOfMove::remove_old(const Member& member) {
  const MoveRecord& record = *member.record;
  if (member.old.runs) {
    const TimePoint others_have_followed = herd_.clock.now() + clients_follow_in;
    if (drain_.gets_clients(record.id))
      co_await drain_.drain_leaving(record.id, drain_timeout_of(member.inspection));
    co_await herd_.clock.sleep_until(others_have_followed);
    if (auto stopped = co_await from_.tell(record.id, "stop"); !stopped) co_return stopped;
  }
  Result<FileChanges> changes = FileChanges();
  if (!record.stays) changes = co_await changes_of(from_, member.inspection);
  if (!changes) co_return changes.error();
  Result<void> done;
  if (record.starts_first && !record.may_lose_files && !changes->data.empty()) {
    // Remove the record first: once the container has lost its leaving name, the record would ask
    // for a rollback.
    done = co_await remove_records();
    if (done) done = co_await retire(from_, record.name, record.id);
    co_return done;
  }
  // Docker does not sync the files that it unpacks, so a power cut could destroy their only copy.
  if (changes->needs_commit || !changes->written.empty()) done = co_await sync_files(*to_, record);
  if (done) co_await from_.api().keep_log(record.id);
  if (done) done = co_await from_.remove("/containers/" + record.id);
  co_return done;
}

/// A volume with a home is replaced by an empty one. Its label names the new home, also while that
/// host is away.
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
  // The move has chosen the volume's home anew, so the marker of its old home goes, too.
  if (done) done = co_await from_.remove("/volumes/" + std::string(home_record_prefix) + name);
  if (done && !home.empty())
    done = co_await from_.post("/volumes/create", volume_like(*volume, record_.home));
  co_return done;
}

/// The old containers run again before the new host is cleared, which may be away for long.
asio::awaitable<Result<void>> EndOfMove::roll_back() {
  // One of a group may have served clients before another has failed.
  const bool has_served =
      members_.size() > 1 && std::ranges::any_of(members_, [](const Member& each) {
        return each.successor && each.successor->is_ready();
      });
  const bool discards =
      sees_new_host() && std::ranges::all_of(members_, [&](const Member& each) {
        return may_discard(*each.record, each.old, *each.successor, has_failed_ && !has_served);
      });
  Result<void> cleared = Error(errc::not_sent, record_.to + " is cleared when it answers");
  Result<void> done;
  if (record_.stays) {  // The new one may have the name.
    const Member& only = members_.front();
    if (!only.successor) co_return cleared;
    if (only.successor->has_run) done = co_await stop_for_good(*to_, only.successor->id);
    if (done) done = co_await clear_new_host(discards);
    if (done) done = co_await restore_old(only);
    co_return done;
  }
  const bool both_might_write = record_.was_handed_over && !record_.starts_first;
  for (const Member& member : members_) {
    if (done && both_might_write && member.successor && !member.successor->id.empty())
      done = co_await stop_for_good(*to_, member.successor->id);
  }
  if (!done) co_return done;
  // One that does not start must not keep the others from running.
  for (const Member& member : members_) {
    if (record_.is_rolled_back) break;
    if (auto restored = co_await restore_old(member); !restored) done = restored;
  }
  if (!done) co_return done;
  if (sees_new_host()) cleared = co_await clear_new_host(discards);
  if (cleared || record_.is_rolled_back) co_return cleared;
  MoveRecord rest = record_;
  rest.is_rolled_back = true;
  if (discards) rest.was_handed_over = false;
  done = co_await local_.write(stored_moves, rest.volume_name(), stored_form_of(rest));
  if (done) done = co_await local_.remove(stored_moves, record_.volume_name());
  if (!done) co_return done;
  record_.is_rolled_back = true;
  record_.was_handed_over = rest.was_handed_over;
  co_return cleared;
}

asio::awaitable<Result<void>> EndOfMove::restore_old(const Member& member) {
  const MoveRecord* record = member.record;
  const SeenContainer& old = member.old;
  const std::optional<SeenContainer>& successor = member.successor;
  Result<void> done;
  if (old.id.empty()) co_return done;
  if (is_leaving(old.name, old.id)) {
    // While this agent was away, the new container may have been replaced, or moved on.
    const auto holder = co_await daemons_.hosts().find(record->name);
    const bool is_replaced =
        holder && holder->id != old.id &&
        (successor ? holder->id != successor->id : holder->node.view.name != record->to);
    if (is_replaced) co_return co_await retire(from_, record->name, old.id);
    // Start it before renaming it: only its leaving name tells the next agent that it may have been
    // stopped.
    if (record->starts_first && record->ran) done = co_await from_.tell(old.id, "start");
    if (done) done = co_await from_.tell(old.id, "rename?name=" + record->name);
  }
  if (record->starts_first) co_return done;
  if (done) done = co_await from_.tell(old.id, "update", restarting_by(record->restart_policy));
  if (done && record->ran) done = co_await from_.tell(old.id, "start");
  co_return done;
}

asio::awaitable<Result<void>> EndOfMove::clear_new_host(bool discards) {
  if (!to_) co_return Result<void>();  // The new host is forgotten.
  auto done = co_await remove_volume_sync(*to_, record_);
  for (const Member& member : members_) {
    if (!done || member.successor->id.empty()) continue;
    if (discards) done = co_await to_->discard(member.successor->id);
    if (!discards) done = co_await retire(*to_, member.record->name, member.successor->id);
  }
  if (!discards && !record_.volumes.empty()) {
    outcome_.remark += std::string(outcome_.remark.empty() ? "" : "; ") +
                       "new containers get the volumes " + join(record_.volumes) + " of " +
                       record_.to + " until you remove them there";
  }
  if (!done || !discards) co_return done;
  for (const std::string& name : record_.volumes)
    if (done) done = co_await remove_copy(name);
  for (const Member& member : members_)
    co_await to_->remove("/images/" + member.record->committed_image() + "?noprune=1");
  co_return done;
}

/// A copy stays when the original is gone or emptied, as after a prune, or when somebody has begun
/// to use it.
asio::awaitable<Result<void>> EndOfMove::remove_copy(std::string name) {
  const auto copy = co_await to_->find("/volumes/" + name);
  if (!copy) co_return copy.error();
  if (home_of_volume(*copy) != record_.home) co_return Result<void>();
  const auto original = co_await from_.find("/volumes/" + name);
  if (!original) co_return original.error();
  if (!original->is_null() && home_of_volume(*original) != record_.home) {
    auto removed = co_await to_->remove("/volumes/" + name);
    if (removed || removed.error().docker_status != 409) co_return removed;
  }
  outcome_.remark = "what was copied of the volume " + name + " is kept on " + record_.to;
  co_return Result<void>();
}

/// Keeps a container, stopped and under another name: it may have files that the other one lacks.
asio::awaitable<Result<void>> EndOfMove::retire(const HostDaemon& host, std::string name,
                                                std::string id) {
  name += std::string(retired_mark) + id.substr(0, 12);
  auto done = co_await stop_for_good(host, id);
  if (done) done = co_await host.tell(id, "rename?name=" + name);
  outcome_.remark = name + " is kept on " + host.name() + ": it may have written files meanwhile";
  co_return done;
}

}  // namespace

asio::awaitable<MoveOutcome> end_move(Herd& herd, const Daemons& daemons, LocalStore& local,
                                      StandbyPort& standbys, ClientDrain& drain, MoveRecord& record,
                                      bool has_failed) {
  EndOfMove end(herd, daemons, local, standbys, drain, record, has_failed);
  co_return co_await end.run();
}

}  // namespace dockherd::agent
