#include "agent/store/record_writer.hpp"

#include <algorithm>
#include <utility>

#include "base/hex.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr unsigned record_tries = 8;
/// A host that stays away for so long is replaced, so that the next loss finds three replicas
/// again.
constexpr std::chrono::seconds longest_absence_of_a_replica{30};
constexpr std::chrono::seconds spreading_retry_delay{2};
constexpr std::size_t most_record_bytes = 2u << 20;

Result<RecordVote> vote_in(const Result<json>& answer, bool to_promise) {
  if (!answer) return answer.error();
  return vote_from(*answer, to_promise);
}

bool is_refused_by_any(const StepAnswers& answers) {
  return std::ranges::any_of(answers, [](const auto& each) {
    const auto vote = vote_in(each.second, true);
    return vote && !vote->yes;
  });
}

/// The votes of the hosts that have said yes.
std::map<std::string, RecordVote> votes_in(const StepAnswers& answers, bool to_promise) {
  std::map<std::string, RecordVote> votes;
  for (const auto& [host, answer] : answers) {
    if (auto vote = vote_in(answer, to_promise); vote && vote->yes) votes[host] = *std::move(vote);
  }
  return votes;
}

std::set<std::string> hosts_that_accepted(const StepAnswers& answers) {
  std::set<std::string> hosts;
  for (const auto& [host, vote] : votes_in(answers, false)) hosts.insert(host);
  return hosts;
}

std::string absence_text(const std::vector<std::string>& hosts) {
  if (hosts.empty()) return "";
  return "its record is on hosts that are away: " + join(hosts) +
         " (\"dockherd forget\" those that are gone for good)";
}

}  // namespace

RecordWriter::RecordWriter(Herd& herd, RecordTable& table, const Replicas& replicas,
                           const DiskWatcher& disk)
    : herd_(herd),
      table_(table),
      replicas_(replicas),
      disk_(disk),
      writing_(herd.tasks.executor()) {
  herd.events.peer_needs_state.connect(
      [this](const NodeId& peer) { forgotten_.erase(herd_.hostname_of(peer)); });
}

bool RecordWriter::leads(const Record& record) const {
  const auto own = written_.find(record.key);
  return own != written_.end() && own->second.stamp == record.stamp &&
         own->second.meetings == table_.meetings();
}

std::vector<std::string> RecordWriter::next_hosts(const Record& record,
                                                  const std::set<std::string>& present) {
  const TimePoint now = herd_.clock.now();
  if (record.hosts.size() == 1 && now < spreading_paused_until_ && !is_forgotten(record.hosts[0]))
    return record.hosts;
  const Duration patience =
      std::min<Duration>(herd_.settings.lost_task_after, longest_absence_of_a_replica);
  std::vector<std::string> staying, away;
  for (const std::string& host : record.hosts) {
    if (present.contains(host)) away_since_.erase(host);
    const bool stays =
        present.contains(host) || now - away_since_.try_emplace(host, now).first->second < patience;
    if (!is_forgotten(host)) (stays ? staying : away).push_back(host);
  }
  std::vector<std::string> hosts = with_more_hosts(record.key, std::move(staying), present);
  hosts.insert(hosts.end(), away.begin(), away.end());
  hosts.resize(std::min(hosts.size(), replicas_of_a_record));
  return hosts.empty() || std::is_permutation(hosts.begin(), hosts.end(), record.hosts.begin(),
                                              record.hosts.end())
             ? record.hosts
             : hosts;
}

std::vector<std::string> RecordWriter::absent_hosts(const Record& record,
                                                    const std::set<std::string>& present) const {
  std::vector<std::string> absent;
  for (const std::string& host : record.all_hosts()) {
    if (!present.contains(host) && !is_forgotten(host)) absent.push_back(host);
  }
  return absent;
}

/// Only a write finds out whether the copies of other hosts are reliable.
std::vector<std::string> RecordWriter::awaited_hosts(const Record& record,
                                                     const std::set<std::string>& present) const {
  std::vector<std::string> absent = absent_hosts(record, present);
  if (absent.empty()) return absent;
  std::set<std::string> reliable = record.all_hosts();
  std::erase_if(reliable, [&present](const std::string& host) { return !present.contains(host); });
  if (!replicas_.is_reliable(record.key)) reliable.erase(herd_.settings.hostname);
  if (record.is_known_to(present, reliable, forgotten_)) absent.clear();
  return absent;
}

std::string RecordWriter::why_stuck(const Record& record,
                                    const std::set<std::string>& present) const {
  return absence_text(awaited_hosts(record, present));
}

Error RecordWriter::not_agreed(const Record& record, const StepAnswers& answers,
                               bool to_promise) const {
  const std::set<std::string> present = disk_.storing_hosts();
  std::string why = record.is_void ? "" : why_stuck(record, present);
  for (const auto& [host, answer] : answers) {
    const auto vote = vote_in(answer, to_promise);
    if (why.empty() && !vote)
      why = "its record cannot be written: " + of_host(host, vote.error()).message;
  }
  if (why.empty() && !is_refused_by_any(answers)) why = absence_text(absent_hosts(record, present));
  return {errc::peer_lost,
          record.key + ": " +
              (why.empty() ? "it is being changed by another request; try again" : why)};
}

void RecordWriter::note_answers(const std::string& key, const StepAnswers& answers) {
  for (const auto& [host, answer] : answers) {
    auto vote = vote_in(answer, false);
    if (!vote) continue;
    term_ = std::max(term_, vote->promised.term % terms_per_era);
    if (const std::int64_t era = vote->promised.era(); era > 0 && !vote->yes)
      eras_[key] = std::max(eras_[key], era);
    table_.learn(std::move(vote->tombstone));
    table_.learn(std::move(vote->heard));
  }
}

/// Succeeds only with a complete reading.
asio::awaitable<Result<RecordReading>> RecordWriter::ask_for_promises(Record expected, Stamp term) {
  Record question;
  question.key = expected.key;
  question.stamp = term;
  const auto read = [&](const StepAnswers& answers) {
    return read_copies(expected, votes_in(answers, true), forgotten_, term.era());
  };
  const std::function enough = [&](const StepAnswers& answers) {
    // Hosts that were forgotten can return as a majority of a record that has gone on without them.
    // So a version that was only read from a disk is checked with every host that is present.
    const RecordReading reading = read(answers);
    return reading.is_complete && reading.newest.hosts.size() >= replicas_of_a_record &&
           (expected.is_sure || reading.newest.is_void);
  };
  std::set<std::string> asked = expected.all_hosts();
  // A host that has lost its disk may have created the record while the others had one already.
  if (outgrows_one_host(expected)) {
    for (std::string& host : next_hosts(expected, disk_.storing_hosts()))
      asked.insert(std::move(host));
  }
  for (;;) {
    const auto answers =
        co_await ask_hosts(herd_, asked, "promise", question, herd_.settings.task_timeout, enough);
    note_answers(expected.key, answers);
    RecordReading reading = read(answers);
    const Record& record = reading.newest;
    // A refusal or an announcement may come from a host that has gone on without this quorum.
    const Record heard = table_.last_of(expected.key);
    const bool is_behind = heard.supersedes(record) &&
                           (heard.stamp != record.stamp || heard.is_void != record.is_void);
    const bool needs_all = record.hosts.size() < replicas_of_a_record || !expected.is_sure;
    if (is_behind || (needs_all && is_refused_by_any(answers)))
      co_return Error(errc::peer_lost,
                      record.key + ": it is being changed by another request; try again");
    if (outgrows_one_host(record) && !reading.overrides_forgotten) {
      const auto votes = votes_in(answers, true);
      for (const std::string& host : next_hosts(record, disk_.storing_hosts()))
        reading.stays_on_one_host |= !votes.contains(host);
    }
    if (reading.is_complete) co_return reading;
    const std::size_t before = asked.size();
    asked.merge(record.all_hosts());
    if (asked.size() == before) co_return not_agreed(record, answers, true);
  }
}

/// A snapshot of its only host would be a quorum by itself, so this starts a new era.
bool RecordWriter::outgrows_one_host(const Record& record) {
  return !record.is_void && record.hosts.size() == 1 && record.former.empty() &&
         next_hosts(record, disk_.storing_hosts()) != record.hosts;
}

/// Returns the newest version, with the stamp of the new term.
asio::awaitable<Result<RecordReading>> RecordWriter::begin_term(std::string key,
                                                                std::vector<std::string> hosts) {
  Record expected = table_.last_of(key);
  if (expected.key.empty() || expected.is_void) {
    expected.key = key;
    expected.is_void = true;
    expected.hosts = hosts.empty() ? with_more_hosts(key, {}, disk_.storing_hosts()) : hosts;
    expected.former.clear();
    expected.strays.clear();
    expected.has_stray_copies = false;
  }
  if (expected.hosts.empty()) co_return Error(errc::daemon_down, "no daemon of the herd answers");
  for (auto era = std::max(expected.stamp.era(), eras_.contains(key) ? eras_[key] : 0);; ++era) {
    // Any term that no host refuses is safe. The clock is a good first guess. A single host guesses
    // far lower, so that its record loses against one with the same key that several hosts have.
    const std::int64_t terms_per_second = expected.all_hosts().size() == 1 ? 1 : 1'000;
    const std::int64_t guess = std::min(wall_seconds(herd_) * terms_per_second, terms_per_era / 2);
    term_ = std::max({term_, expected.stamp.term % terms_per_era, guess}) + 1;
    const Stamp term{era * terms_per_era + term_, herd_.self().short_hex(), 0};
    auto asking = ask_for_promises(expected, term);
    auto reading = co_await std::move(asking);
    if (!reading) co_return reading;
    Record& record = reading->newest;
    const bool spreads = outgrows_one_host(record) && !reading->stays_on_one_host;
    if ((reading->overrides_forgotten || spreads) && era == record.stamp.era()) continue;
    if (record.stamp == Stamp()) record.lineage = hex_of(herd_.random());
    if (record.is_void) record.creation_id = creation_id_for(term, record.all_hosts());
    if (record.creation_id.empty()) record.creation_id = unknown_creation;
    record.stamp = term;
    co_return reading;
  }
}

asio::awaitable<Result<void>> RecordWriter::commit(Record record, bool overrides_forgotten,
                                                   bool is_urgent) {
  const bool removes = record.body.is_null();
  const std::set<std::string> asked = removes ? record.possible_holders() : record.all_hosts();
  const std::set<std::string> excused = overrides_forgotten ? forgotten_ : std::set<std::string>();
  const auto is_agreed = [&](const StepAnswers& answers) {
    return record.is_agreed_by(hosts_that_accepted(answers), excused);
  };
  // The first of two hosts is a quorum, but the change should survive the loss of its disk.
  const bool is_small = record.hosts.size() < replicas_of_a_record;
  const std::function enough = [&](const StepAnswers& answers) {
    return !removes && !is_small && is_agreed(answers);
  };
  record.is_sure = record.is_void = false;
  record.written = wall_seconds(herd_);
  const auto answers =
      co_await ask_hosts(herd_, asked, "take", record, herd_.settings.task_timeout, enough);
  note_answers(record.key, answers);
  if (!is_agreed(answers) || (is_small && is_refused_by_any(answers)))
    co_return not_agreed(record, answers, false);
  if (!is_refused_by_any(answers)) eras_.erase(record.key);
  record.is_sure = true;
  record.is_void = removes && hosts_that_accepted(answers) == asked;
  table_.announce(std::move(record), is_urgent || removes);
  co_return Result<void>();
}

asio::awaitable<Result<void>> RecordWriter::try_change(std::string key, RecordEdit edit,
                                                       bool is_urgent,
                                                       std::vector<std::string> hosts) {
  const KeyedMutex::Lock lock = co_await writing_.lock(key);
  const std::int64_t meetings = table_.meetings();
  Record record = table_.last_of(key);
  const bool goes_on = leads(record) && !written_[key].is_spent && !outgrows_one_host(record);
  bool overrides_forgotten = false, may_move = record.hosts.size() > 1;
  if (!goes_on) {
    auto reading = co_await begin_term(key, std::move(hosts));
    if (!reading) co_return reading.error();
    record = std::move(reading->newest);
    overrides_forgotten = reading->overrides_forgotten;
    may_move = !reading->stays_on_one_host;
    if (!may_move) spreading_paused_until_ = herd_.clock.now() + spreading_retry_delay;
  }
  if (auto done = edit(record.body); !done) co_return done.error();
  if (dump_json(record.body).size() > most_record_bytes)
    co_return Error(errc::too_large, key + " has more than 2 MiB");
  if (!record.former.empty()) {
    if (goes_on) record.former.clear();
  } else if (auto next = next_hosts(record, disk_.storing_hosts());
             may_move && next != record.hosts) {
    record.move_to(std::move(next));
  }
  ++record.stamp.count;
  written_[key].is_spent = true;
  auto committed = co_await commit(record, overrides_forgotten, is_urgent);
  written_.erase(key);
  // A removal is written again only to finish a change of its hosts.
  const bool has_more =
      !record.body.is_null() || (!record.former.empty() && !table_.last_of(key).is_void);
  if (committed && has_more) written_[key] = {record.stamp, meetings};
  co_return committed;
}

asio::awaitable<Result<void>> RecordWriter::change(std::string key, RecordEdit edit,
                                                   std::vector<std::string> hosts) {
  const TimePoint deadline = herd_.clock.now() + 2 * herd_.settings.task_timeout;
  for (unsigned tries = 1;; ++tries) {
    auto changed = co_await try_change(key, edit, true, hosts);
    if (changed || changed.error().code != errc::peer_lost || tries == record_tries ||
        herd_.clock.now() > deadline)
      co_return changed;
    co_await herd_.clock.sleep_for(std::chrono::milliseconds(herd_.random() % (10u << tries)));
  }
}

}  // namespace dockherd::agent
