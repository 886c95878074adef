// The part of Replicator that sends rounds.
#include "agent/controllers/standby/replicator.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "base/parallel.hpp"
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

/// A prune at the standby's daemon may have taken an image.
constexpr std::chrono::minutes prepared_again_after{1};
constexpr std::size_t last_rounds_at_once = 8;

/// A round must not replace the copy with what is left of a volume that Docker is deleting. The
/// daemon locks a volume for its removal, so an inspection is answered only afterwards.
asio::awaitable<Result<void>> check_not_being_removed(HostDaemon daemon, GroupVersion group) {
  for (const std::string& name : volume_names(*group)) {
    const auto found = co_await daemon.find("/volumes/" + name);
    if (!found) co_return found.error();
    if (found->is_null())
      co_return Error(errc::declined, "the volume " + name + " has been removed");
  }
  co_return Result<void>();
}

/// Whether the record says how new the copy can be, which the next round would make untrue.
bool has_bounds(const VolumeGroup& group, const std::string& host) {
  const StandbyHost* const standby = group.standby_on(host);
  return standby != nullptr && (standby->at_most != CopyMoment() || group.last_sent.contains(host));
}

/// The carrier's refusal of `copy-commit`.
bool is_rolled_back_copy(const Error& error) {
  return error.message.contains("the copy was rolled back");
}

}  // namespace

/// Later than all moments before, also when the clock has been set back.
std::int64_t Replicator::next_moment(Replication& replication, const KnownGroup& group) const {
  std::int64_t& last = replication.last_moment;
  for (const StandbyHost& standby : group.standbys) {
    if (standby.at_most.first == group.epoch) last = std::max(last, standby.at_most.second);
  }
  last = std::max(last, guard_.latest_moment(group));
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      herd_.clock.wall_now().time_since_epoch());
  last = std::max<std::int64_t>(last + 1, now.count());
  return last;
}

asio::awaitable<Result<void>> Replicator::set_bounds(GroupVersion group, std::string host,
                                                     CopyMoment limit) {
  const VolumeBook::Edit edit = [&](VolumeGroup& next) {
    StandbyHost* const standby = next.standby_on(host);
    if (standby == nullptr) return Result<void>();
    standby->at_most = limit;
    note_last_round(next, host, copy_to_note(*group, host).latest);
    return Result<void>();
  };
  co_return co_await book_.change(group, edit);
}

asio::awaitable<Result<void>> Replicator::clear_bounds(GroupVersion group, std::string host) {
  const VolumeBook::Edit edit = [&host](VolumeGroup& next) -> Result<void> {
    StandbyHost* const standby = next.standby_on(host);
    if (standby == nullptr) return Error(errc::declined, host + " is no longer a standby");
    standby->at_most = CopyMoment();
    next.last_sent.erase(host);
    return {};
  };
  co_return co_await book_.change(group, edit);
}

/// Writes the record only if it has other standbys as unseen.
asio::awaitable<Result<void>> Replicator::record_unseen(GroupVersion group,
                                                        std::set<std::string> hosts) {
  const auto is_recorded = [&hosts](const StandbyHost& each) {
    return each.is_unseen == hosts.contains(each.host);
  };
  const GroupVersion now = book_.find(group->key());
  if (now != nullptr && std::ranges::all_of(now->standbys, is_recorded)) co_return Result<void>();
  const VolumeBook::Edit edit = [&hosts](VolumeGroup& next) {
    for (StandbyHost& each : next.standbys) each.is_unseen = hosts.contains(each.host);
    return Result<void>();
  };
  co_return co_await book_.change(group, edit);
}

asio::awaitable<Result<void>> Replicator::compare_with_copy(const GroupVersion& group,
                                                            const std::string& host,
                                                            const CopySession& session) {
  guard_.note_copy(*group, host, session.contents());
  return guard_.compare_with_copies(group, session.sender());
}

asio::awaitable<Result<void>> Replicator::send_round(GroupVersion group, std::string host,
                                                     Copy& copy, std::uint64_t& bytes) {
  const auto replication = replication_of(*group);
  const auto node = working_host(daemons_, host);
  if (!node) co_return Error(errc::not_sent, host + " is away");
  if (!copy.session) {
    const auto session = std::make_shared<CopySession>();
    const auto taken = co_await session->open(herd_, tools_, daemons_.of(*node), group);
    if (!taken) co_return taken.error();
    if (auto current = co_await compare_with_copy(group, host, *session); !current)
      co_return current;
    copy.session = session;
    copy.taken = *taken;
    copy.latest = session->contents().moment;
    // A restored primary may have an old version of the record, without the note for this copy.
    copy.may_have_bounds |= !copy.taken && host != group->primary;
  }
  const std::shared_ptr<CopySession> session = copy.session;
  const RoundContext context{herd_, mounted_, guard_.freezing,
                             [&] { return next_moment(*replication, *group); }};
  const std::uint64_t before = bytes;
  const auto round = co_await session->send(context, group, bytes);
  copy.report.sent += bytes - before;
  if (!round && session->may_have_frozen()) guard_.check_again(*group);
  if (!round) co_return round.error();
  auto checking = check_not_being_removed(daemons_.own(), group);
  if (auto intact = co_await std::move(checking); !intact) co_return intact;
  // Taken first, because the comparison leaves out copies that become known while it runs.
  const std::set<std::string> unseen = guard_.unseen_standbys(*group);
  // A file system can be rolled back at any time, without a restart of anything.
  auto done = co_await compare_with_copy(group, host, *session);
  if (done && host != group->primary) done = co_await record_unseen(group, unseen);
  if (!done) co_return done;
  // Set before the commit, which may take effect even if it reports a failure.
  copy.latest = {group->epoch, round->moment};
  if (copy.may_have_bounds || has_bounds(*group, host)) {
    if (done = co_await clear_bounds(group, host); !done) co_return done;
    copy.may_have_bounds = false;
  }
  done = co_await session->stamp(host, round->moment);
  if (done) done = co_await session->commit(group, *round, herd_.clock.now());
  if (!done) co_return done;
  guard_.note_copy(*group, host, session->contents());
  copy.taken = round->taken;
  copy.report.size = round->size;
  copy.report.last_sent = bytes - before;
  ++copy.report.rounds;
  if (round->frozen.count() > 0)
    copy.report.frozen = std::chrono::duration<double>(round->frozen).count();
  co_return Result<void>();
}

asio::awaitable<Result<void>> Replicator::round(std::string key, std::string host,
                                                std::uint64_t& bytes) {
  const KeyedMutex::Lock lock = co_await rounds_.lock(key + " " + host);
  const GroupVersion group = book_.find(key);
  if (group == nullptr) co_return Error(errc::not_found, "the volume has no record any more");
  if (!guard_.is_ready(*group)) co_return Error(errc::declined, guard_.why_not_ready(*group));
  const auto copy = copy_of(*group, host);
  const TimePoint began = herd_.clock.now();
  Result<void> done = co_await send_round(group, host, *copy, bytes);
  // A new session compares all files. Do that at once, because this may be the host's last round.
  if (!done && is_rolled_back_copy(done.error())) {
    herd_.log->warn("a standby copy was rolled back, repairing it volume={} standby={}",
                    group->names(), host);
    copy->session = nullptr;
    done = co_await send_round(group, host, *copy, bytes);
  }
  const std::string error = done ? "" : done.error().message;
  if (std::exchange(copy->report.error, error) != error && !done)
    herd_.log->warn("a round has failed volume={} standby={} error={}", group->names(), host,
                    loggable(error, 512));
  if (done) {
    copy->failing_since.reset();
    // Up to a tenth sooner, so that freezes do not keep meeting a health check of that interval.
    const Duration interval = group->wanted.interval;
    if (began >= copy->made_due)
      copy->due = began + interval - interval * static_cast<int>(herd_.random() % 100) / 1'000;
    co_return done;
  }
  copy->session = nullptr;
  // What fails on this host would fail with any other standby, too.
  if (error.starts_with(host + ": ") || error.starts_with(host + " "))
    copy->failing_since = copy->failing_since.value_or(began);
  const GroupVersion now = book_.find(key);
  const StandbyHost* const standby = now == nullptr ? nullptr : now->standby_on(host);
  if (standby != nullptr && standby->at_most == CopyMoment() && now->standbys.size() > 1 &&
      now->epoch == group->epoch) {
    copy->may_have_bounds = true;
    const CopyMoment limit(group->epoch, next_moment(*replication_of(*group), *group));
    co_await set_bounds(group, host, limit);
  }
  co_return done;
}

asio::awaitable<Result<void>> Replicator::scheduled_round(std::string key, std::string host) {
  std::uint64_t bytes = 0;
  const GroupVersion group = book_.find(key);
  if (group == nullptr || !guard_.is_ready(*group)) co_return Result<void>();
  const auto copy = copy_of(*group, host);
  // A first copy shows how far it is.
  std::uint64_t& counted = copy->taken ? bytes : copy->report.last_sent;
  counted = 0;
  co_return co_await round(key, host, counted);
}

asio::awaitable<std::vector<std::string>> Replicator::replace_copies(GroupVersion group,
                                                                     std::uint64_t& bytes) {
  std::vector<std::string> notes;
  for (const StandbyHost& standby : group->standbys) {
    make_due(*group, standby.host);
    if (!standby.is_whole && !copy_of(*group, standby.host)->taken) continue;
    if (const auto done = co_await round(group->key(), standby.host, bytes); !done)
      notes.push_back("a failover to " + standby.host +
                      " would undo this until its next round: " + done.error().message);
  }
  co_return notes;
}

asio::awaitable<void> Replicator::send_last_rounds(TimePoint deadline) {
  std::vector<std::pair<std::string, std::string>> due;  // Keys and hosts.
  for (const auto& [key, group] : book_.all()) {
    if (!guard_.is_ready(*group) || guard_.is_suspended(*group)) continue;
    for (const StandbyHost& standby : group->standbys) {
      if (standby.is_whole && standby.host != group->moving_to) due.emplace_back(key, standby.host);
    }
  }
  if (due.empty() || !herd_.own_status().daemon_up) co_return;
  const IndexedTask send = [this, due](std::size_t index) -> asio::awaitable<void> {
    co_await scheduled_round(due[index].first, due[index].second);
  };
  auto sending = for_each_index(herd_.tasks, "last rounds", due.size(), last_rounds_at_once, send);
  if (const auto ended = co_await with_deadline(herd_.clock, std::move(sending), deadline); !ended)
    herd_.log->warn("stopping before all standbys have received the last changes");
}

void Replicator::end_session(const KnownGroup& group, const std::string& host) {
  const auto replication = replication_of(group);
  const auto copy = replication->copies.find(host);
  if (copy == replication->copies.end()) return;
  if (copy->second->session) copy->second->session->close();
  copy->second->session = nullptr;
  if (host == group.primary) replication->copies.erase(copy);
}

asio::awaitable<Result<void>> Replicator::prepare(GroupVersion group, std::string host) {
  const auto copy = copy_of(*group, host);
  auto done = co_await chooser_.bring_images(group, host);
  if (done) {
    copy->images.clear();
    for (const GroupContainer& container : group->containers)
      copy->images.insert(container.image_id);
    done = co_await chooser_.check(group, host);
  }
  copy->report.warning = done ? "" : done.error().message;
  if (!done) co_return done;
  copy->prepare_due = herd_.clock.now() + prepared_again_after;
  copy->prepared_for.clear();
  for (const GroupContainer& container : group->containers)
    copy->prepared_for.push_back(container.id);
  co_return done;
}

}  // namespace dockherd::agent
