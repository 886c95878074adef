#include "agent/controllers/standby/failover.hpp"

#include <fmt/format.h>
#include "agent/controllers/standby/backup_plan.hpp"
#include "agent/controllers/standby/mounted_volumes.hpp"
#include "agent/controllers/standby/stranded_group.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "agent/store/split_guard.hpp"
#include "base/durations.hpp"
#include "base/project_labels.hpp"
#include "model/history.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds primaries_look{500};
/// An agent that restarts is back by then.
constexpr std::chrono::seconds absence_told_after{15};

/// A copy goes on aging while its primary is down, but nothing is written in that time.
std::string copy_age_text(const Herd& herd, const std::string& primary, double age_seconds) {
  const TimePoint now = herd.clock.now();
  for (const LostNode& host : herd.nodes.lost(now, NodeTable::Forgotten::included)) {
    const double down_seconds = std::chrono::duration<double>(now - host.since).count();
    if (host.hostname == primary)
      return "was made " + duration_text(std::max(std::llround(age_seconds - down_seconds), 1LL)) +
             " before the herd lost " + primary;
  }
  return "was " + duration_text(std::llround(age_seconds)) + " old";
}

Result<void> remove_if_stranded(const Store* store, VolumeGroup& group) {
  if (!is_stranded(group, std::bind_front(&Store::is_forgotten, store)))
    return Error(errc::declined, "a host of the herd may still have the volume's data");
  group.volumes.clear();
  group.former.clear();
  return {};
}

}  // namespace

Failover::Failover(Herd& herd, Store& store, VolumeBook& book, SwarmHosts& hosts, Webhook& webhook,
                   ControlLoop& loop)
    : herd_(herd), store_(store), book_(book), hosts_(hosts), webhook_(webhook), loop_(loop) {
  loop.add("failover", [this] { return reconcile(); }).woken_by(store.changed());
}

std::optional<Duration> Failover::reconcile() {
  if (book_.all().empty()) return std::nullopt;
  const TimePoint now = herd_.clock.now();
  const bool leads = hosts_.leads();
  const std::set<std::string> working = working_hosts(herd_);
  std::map<std::string, Watch> watches;
  for (const auto& [key, group] : book_.all()) {
    const auto known = watches_.find(group->id);
    Watch& watch = watches[group->id] = known == watches_.end() ? Watch() : known->second;
    const std::pair renewal(group->epoch, group->renewals);
    if (watch.renewal.first != group->epoch) watch = Watch();
    if (std::exchange(watch.renewal, renewal) != renewal) watch.renewed = now;
    const bool is_there = working.contains(group->primary);
    if (is_there) watch.told.clear();
    watch.away_since = is_there ? std::nullopt : std::optional(watch.away_since.value_or(now));
  }
  watches_ = std::move(watches);
  if (!leads) return primaries_look;
  for (const auto& [key, group] : book_.all()) lead(group, watches_[group->id]);
  return primaries_look;
}

std::optional<Duration> Failover::absence_of(const VolumeGroup& group) const {
  const auto watch = watches_.find(group.id);
  if (watch == watches_.end() || !watch->second.away_since) return std::nullopt;
  return herd_.clock.now() - *watch->second.away_since;
}

void Failover::lead(const GroupVersion& group, Watch& watch) {
  const TimePoint now = herd_.clock.now();
  if (const std::int64_t due = overdue_backup(*group, group->wanted, wall_seconds(herd_));
      due != 0 && due != group->backup.told_overdue)
    loop_.begin("overdue/" + group->id, tell_overdue(group, due), std::chrono::seconds(10));
  if (!watch.away_since) return;
  if (is_stranded(*group, std::bind_front(&Store::is_forgotten, &store_))) {
    if (is_given_up(*group, std::bind_front(&VolumeBook::labels_set_for, &book_)))
      loop_.begin("failover/" + group->id,
                  book_.change(group, std::bind_front(remove_if_stranded, &store_)),
                  std::chrono::seconds(2));
    return;
  }
  if (group->standbys.empty()) return;
  const std::chrono::seconds after(group->failover_after);
  std::vector<std::string> lost;
  if (after.count() == 0) {
    if (now - *watch.away_since > absence_told_after)
      tell_once(*group, "To start from its standby copy, run: dockherd failover " +
                            group->volumes.begin()->first);
  } else if (now - std::max(*watch.away_since, watch.renewed) >= after &&
             is_on_larger_side(herd_, store_, lost)) {
    loop_.begin("failover/" + group->id, fail_over_by_itself(group), std::chrono::seconds(2));
  }
}

void Failover::tell_once(const KnownGroup& group, const std::string& text) {
  if (std::exchange(watches_[group.id].told, text) == text) return;
  const std::string sentence =
      "the volume " + group.names() + " is on " + group.primary + ", which is away. " + text;
  herd_.log->warn("{}", loggable(sentence, 512));
  webhook_.tell("volume-unavailable", sentence,
                {{"volumes", volume_names(group)}, {"host", group.primary}});
}

asio::awaitable<Result<void>> Failover::fail_over_by_itself(GroupVersion group) {
  const auto choice = co_await choose(group, "", true);
  if (choice) co_return co_await carry_out(group, *choice, true);
  tell_once(*group, "It does not fail over automatically: " + choice.error().message);
  co_return choice.error();
}

asio::awaitable<Result<FailoverChoice>> Failover::choose(GroupVersion group, std::string wanted,
                                                         bool is_automatic) {
  FailoverFacts facts{{}, {}, std::move(wanted), is_automatic};
  std::set<std::string> hosts;
  for (const StandbyHost& standby : group->standbys) hosts.insert(standby.host);
  if (!group->moving_to.empty()) hosts.insert(group->moving_to);
  json question = reference_to(*group);
  question.update({{"operation", "copy"}, {"fresh", true}});
  const auto answers =
      co_await ask_hosts(herd_, hosts, volume_step, std::move(question), longest_volume_step);
  for (const std::string& host : hosts) {
    const auto answer = answers.find(host);
    if (answer == answers.end() && store_.is_forgotten(host)) facts.forgotten.insert(host);
    if (answer == answers.end()) continue;
    const auto report = answer->second ? struct_from<CopyReport>(*answer->second, "a copy")
                                       : answer->second.error();
    if (report) facts.reports[host] = *report;
    if (!report) facts.errors[host] = report.error().message;
  }
  co_return choose_copy(*group, facts);
}

asio::awaitable<Result<void>> Failover::carry_out(GroupVersion group, FailoverChoice choice,
                                                  bool is_automatic) {
  const VolumeBook::Edit edit = [&](VolumeGroup& next) -> Result<void> {
    // Whether a copy is late matters only to the herd's own choice.
    const auto is_the_same = [is_automatic](const StandbyHost& now, const StandbyHost& before) {
      return now.host == before.host && now.at_most == before.at_most &&
             now.is_unseen == before.is_unseen && (!is_automatic || now.is_late == before.is_late);
    };
    if (!std::ranges::equal(next.standbys, group->standbys, is_the_same) ||
        next.moving_to != group->moving_to || (is_automatic && next.renewals != group->renewals))
      return Error(errc::declined, group->primary + " has changed the volume's record meanwhile");
    fail_over(next, choice, false, wall_seconds(herd_));
    return {};
  };
  auto done = co_await book_.change(group, edit);
  // A write that has failed may count, and its repetition then finds the new primary.
  if (const GroupVersion now = book_.find(group->key());
      !done && (now == nullptr || now->primary != choice.host || !now->record->is_sure))
    co_return done;
  const std::string text = fmt::format("the volume {} has failed over from {} to {}, whose copy {}",
                                       group->names(), group->primary, choice.host,
                                       copy_age_text(herd_, group->primary, choice.copy.age));
  herd_.log->warn("{}", text);
  const json details{{"volumes", volume_names(*group)},
                     {"from", group->primary},
                     {"host", choice.host},
                     {"age", choice.copy.age},
                     {"automatic", is_automatic}};
  webhook_.tell("volume-failover", text, details);
  model::TimelineEvent event;
  event.kind = "failover";
  event.text = text;
  event.owner = group->owner;
  for (const GroupContainer& container : group->containers) {
    if (const Store::Version service = store_.find(services_prefix + container.service))
      event.project = text_at(service->body, {"spec", "Labels", stack_label});
  }
  herd_.events.happened.emit(event);
  co_return Result<void>();
}

asio::awaitable<Result<void>> Failover::tell_overdue(GroupVersion group, std::int64_t due) {
  bool is_new = false;
  const VolumeBook::Edit edit = [&](VolumeGroup& next) {
    is_new |= std::exchange(next.backup.told_overdue, due) != due;
    return Result<void>();
  };
  auto done = co_await book_.change(group, edit);
  if (!done || !is_new) co_return done;
  const std::string text = "the backup of the volume " + group->names() + " is overdue by " +
                           duration_text(wall_seconds(herd_) - due);
  herd_.log->warn("{}", text);
  const json details{{"volumes", volume_names(*group)}, {"host", group->primary}, {"due", due}};
  webhook_.tell("backup-overdue", text, details);
  co_return done;
}

}  // namespace dockherd::agent
