#include "agent/controllers/standby/replicator.hpp"

#include <fmt/format.h>
#include "agent/controllers/standby/volume_steps.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds turns_into_copy_within{60};
constexpr std::chrono::milliseconds replication_look{250};
constexpr std::chrono::minutes avoided_for{10};

std::vector<std::string> needs_of_containers(const VolumeGroup& group) {
  std::vector<std::string> needs;
  needs.reserve(group.containers.size());
  for (const GroupContainer& container : group.containers) needs.push_back(container.id);
  return needs;
}

/// After a handover the old host refuses rounds until it has turned its volumes into a copy.
bool is_turning_into_copy(const VolumeGroup& group, const std::string& host, std::int64_t now) {
  const FormerHost* const former = group.former_on(host);
  return former != nullptr && former->is_copied &&
         now - former->since < turns_into_copy_within.count();
}

}  // namespace

Replicator::Replicator(Herd& herd, const Store& store, VolumeBook& book, const Daemons& daemons,
                       const MountedVolumes& mounted, VolumeTools& tools, PrimaryGuard& guard,
                       StandbyChooser& chooser, Webhook& webhook, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      book_(book),
      daemons_(daemons),
      mounted_(mounted),
      tools_(tools),
      guard_(guard),
      chooser_(chooser),
      webhook_(webhook),
      loop_(loop),
      rounds_(herd.tasks.executor()) {
  loop.add("standby copies", [this] { return reconcile(); }).woken_by(book.changed);
}

std::optional<Duration> Replicator::reconcile() {
  std::map<std::string, GroupVersion> own;
  for (const auto& [key, group] : book_.all()) {
    if (guard_.is_confirmed(*group)) own[group->id] = group;
  }
  for (const auto& [id, replication] : replications_) {
    const GroupVersion group = own.contains(id) ? own[id] : nullptr;
    const std::int64_t epoch = replication->epoch;
    std::erase_if(replication->copies, [&](const auto& each) {
      const auto& [host, copy] = each;
      const bool stays =
          group != nullptr && group->epoch == epoch &&
          (host == group->primary || group->standby_on(host) || !copy->need.expired());
      if (!stays && copy->session) copy->session->close();
      return !stays;
    });
  }
  std::erase_if(replications_, [&own](const auto& each) { return !own.contains(each.first); });
  for (const auto& [id, group] : own) {
    if (!herd_.stopping && !group->is_promoting) tend(group);
  }
  const bool has_any = std::ranges::any_of(book_.all(), [this](const auto& each) {
    return each.second->primary == herd_.settings.hostname;
  });
  return has_any ? std::optional<Duration>(replication_look) : std::nullopt;
}

std::shared_ptr<Replicator::Replication> Replicator::replication_of(const KnownGroup& group) {
  std::shared_ptr<Replication>& replication = replications_[group.id];
  if (!replication || replication->epoch != group.epoch) {
    replication = std::make_shared<Replication>();
    replication->epoch = group.epoch;
  }
  return replication;
}

std::shared_ptr<Replicator::Copy> Replicator::copy_of(const KnownGroup& group,
                                                      const std::string& host) {
  std::shared_ptr<Copy>& copy = replication_of(group)->copies[host];
  if (!copy) {
    copy = std::make_shared<Copy>();
    copy->known_since = herd_.clock.now();
  }
  return copy;
}

bool Replicator::lacks_images(const VolumeGroup& group, const Copy& copy) {
  return std::ranges::any_of(group.containers, [&copy](const GroupContainer& each) {
    return !each.image.empty() && !copy.images.contains(each.image_id);
  });
}

/// The standby as the record should have it.
StandbySight Replicator::sight_of(const KnownGroup& group, const StandbyHost& standby) {
  const TimePoint now = herd_.clock.now();
  const auto copy = copy_of(group, standby.host);
  StandbySight sight{standby};
  if (copy->session || copy->taken) sight.standby.is_whole = copy->taken.has_value();
  // A first copy may take hours, and is late only when it fails.
  const bool may_be_late = sight.standby.is_whole || copy->failing_since;
  const bool is_behind =
      may_be_late && is_late(now - copy->taken.value_or(copy->known_since), group.wanted.interval);
  sight.standby.is_late = is_behind || (standby.is_late && !copy->taken);
  // What counts for a failover is whether the copy was current when this host's daemon failed.
  if (!guard_.has_working_daemon()) sight.standby.is_late = standby.is_late;
  const auto node = working_host(daemons_, standby.host);
  sight.is_given_up =
      (node && !node->schedulable) ||
      (copy->failing_since && now - *copy->failing_since > herd_.settings.lost_task_after);
  sight.is_forgotten =
      !node && store_.is_forgotten(standby.host) && !guard_.has_lost_volumes(group);
  sight.is_needed = !copy->need.expired() || group.moving_to == standby.host;
  sight.lacks_images = lacks_images(group, *copy);
  return sight;
}

void Replicator::make_due(const KnownGroup& group, const std::string& host) {
  const auto copy = copy_of(group, host);
  copy->due = copy->made_due = herd_.clock.now();
  loop_.reset_backoff("round/" + group.id + "/" + host);
}

void Replicator::tend(const GroupVersion& group) {
  const TimePoint now = herd_.clock.now();
  const bool sends =
      herd_.own_status().daemon_up && guard_.is_ready(*group) && !guard_.is_suspended(*group);
  std::vector<StandbySight> sights;
  bool has_changed = false;
  for (const StandbyHost& standby : group->standbys) {
    has_changed |= sights.emplace_back(sight_of(*group, standby)).standby != standby;
    const auto copy = copy_of(*group, standby.host);
    const std::string pair = group->id + "/" + standby.host;
    if (std::exchange(copy->interval, group->wanted.interval) > group->wanted.interval)
      make_due(*group, standby.host);
    if (sends && now >= copy->due && group->moving_to != standby.host &&
        !is_turning_into_copy(*group, standby.host, wall_seconds(herd_)))
      loop_.begin("round/" + pair, scheduled_round(group->key(), standby.host),
                  std::max<Duration>(group->wanted.interval / 4, std::chrono::seconds(1)));
    if (sends && copy->session &&
        (now >= copy->prepare_due || copy->prepared_for != needs_of_containers(*group)))
      loop_.begin("prepare/" + pair, prepare(group, standby.host), std::chrono::seconds(10));
  }
  const StandbyPlan plan = plan_standbys(sights, static_cast<std::size_t>(group->wanted.standbys));
  if (plan.missing == 0) replication_of(*group)->shortage.clear();
  if (has_changed || !plan.dropped.empty()) loop_.reset_backoff("standbys/" + group->id);
  if (has_changed || !plan.dropped.empty() || (plan.missing > 0 && sends))
    loop_.begin("standbys/" + group->id, change_standbys(group, std::move(sights)),
                std::chrono::seconds(2));
}

/// Also makes the next round clear the note, in case the write succeeds without this agent learning
/// of it.
KnownCopy Replicator::copy_to_note(const KnownGroup& group, const std::string& host) {
  const auto copy = copy_of(group, host);
  copy->may_have_bounds = true;
  KnownCopy known{copy->latest, copy->taken.has_value()};
  if (const CopyMoment seen = guard_.moment_of_copy(group, host);
      seen > known.latest.value_or(CopyMoment()))
    known.latest = seen;
  return known;
}

void Replicator::drop(const KnownGroup& group, const std::string& host, VolumeGroup& next) {
  drop_standby(next, host, copy_to_note(group, host), wall_seconds(herd_));
}

void Replicator::note_last_rounds(const KnownGroup& group, VolumeGroup& next) {
  for (const StandbyHost& standby : next.standbys)
    note_last_round(next, standby.host, copy_to_note(group, standby.host).latest);
}

/// Fails while standbys are missing, so that the search for them is backed off.
asio::awaitable<Result<void>> Replicator::change_standbys(GroupVersion group,
                                                          std::vector<StandbySight> sights) {
  const auto replication = replication_of(*group);
  StandbyPlan plan = plan_standbys(sights, static_cast<std::size_t>(group->wanted.standbys));
  std::vector<std::string> added;
  if (plan.missing > 0 && guard_.is_ready(*group)) added = co_await chooser_.candidates(group);
  const TimePoint now = herd_.clock.now();
  std::erase_if(added, [&](const std::string& host) {
    return replication->avoided.contains(host) && now - replication->avoided[host] < avoided_for;
  });
  added.resize(std::min(added.size(), plan.missing));
  plan.replaceable.resize(std::min(plan.replaceable.size(), added.size()));
  for (const std::string& host : plan.replaceable) replication->avoided[host] = now;
  const VolumeBook::Edit edit = [&](VolumeGroup& next) {
    for (const StandbySight& sight : sights) {
      StandbyHost* const standby = next.standby_on(sight.standby.host);
      if (standby == nullptr) continue;
      standby->is_whole = sight.standby.is_whole;
      standby->is_late = sight.standby.is_late;
    }
    for (const std::string& host : plan.dropped) drop(*group, host, next);
    for (const std::string& host : plan.replaceable) drop(*group, host, next);
    for (const std::string& host : added) {
      if (!next.volumes.empty()) add_standby(next, host);
    }
    return Result<void>();
  };
  if (VolumeGroup next = *group; edit(next) && next != *group) {
    if (auto done = co_await book_.change(group, edit); !done) {
      co_await herd_.clock.sleep_for(std::chrono::seconds(1));
      co_return done;
    }
    tell_changes(*group, sights);
  }
  if (added.size() == plan.missing || !guard_.is_ready(*group)) co_return Result<void>();
  const std::string why = fmt::format(
      "the volume {} lacks {} of its {} standbys: each needs another host that is up, is not "
      "cordoned, and has the same architecture and a recent agent",
      group->names(), plan.missing - added.size(), group->wanted.standbys);
  if (std::exchange(replication->shortage, why).empty()) {
    herd_.log->warn("{}", why);
    const json details{{"volumes", volume_names(*group)}, {"host", group->primary}};
    webhook_.tell("standby-missing", why, details);
  }
  co_return Error(errc::declined, why);
}

void Replicator::tell_changes(const KnownGroup& group, const std::vector<StandbySight>& sights) {
  for (const StandbySight& sight : sights) {
    const StandbyHost& now = sight.standby;
    if (group.standby_on(now.host)->is_late == now.is_late) continue;
    const std::string error = report(group, now.host).error;
    std::string text = "the standby of the volume " + group.names() + " on " + now.host +
                       (now.is_late ? " has fallen behind" : " is up to date again");
    if (now.is_late && !error.empty()) text += ": " + error;
    herd_.log->log(now.is_late ? spdlog::level::warn : spdlog::level::info, "{}",
                   loggable(text, 512));
    webhook_.tell(
        now.is_late ? "standby-late" : "standby-current", text,
        {{"volumes", volume_names(group)}, {"host", group.primary}, {"standby", now.host}});
  }
}

asio::awaitable<Result<std::shared_ptr<void>>> Replicator::need_standby(GroupVersion group,
                                                                        std::string host) {
  const std::shared_ptr<void> need = std::make_shared<int>();
  const auto copy = copy_of(*group, host);
  copy->need = need;
  // The first round may begin before this agent's version of the record has the new note.
  copy->may_have_bounds |= group->standby_on(host) == nullptr;
  const VolumeBook::Edit edit = [&host](VolumeGroup& next) {
    add_standby(next, host);
    return Result<void>();
  };
  if (auto done = co_await book_.change(group, edit); !done) co_return done.error();
  co_return need;
}

StandbyReport Replicator::report(const KnownGroup& group, const std::string& host) const {
  const auto replication = replications_.find(group.id);
  if (replication == replications_.end() || !replication->second->copies.contains(host)) return {};
  const Copy& copy = *replication->second->copies.at(host);
  StandbyReport report = copy.report;
  report.lacks_images = lacks_images(group, copy);
  if (copy.taken)
    report.age = std::chrono::duration<double>(herd_.clock.now() - *copy.taken).count();
  return report;
}

std::string Replicator::shortage(const KnownGroup& group) const {
  const auto replication = replications_.find(group.id);
  return replication == replications_.end() ? "" : replication->second->shortage;
}

}  // namespace dockherd::agent
