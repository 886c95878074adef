#include "agent/store/record_writer.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr unsigned record_tries = 8;
/// A host that stays away for so long is replaced, so that the next loss finds three replicas
/// again.
constexpr std::chrono::seconds longest_absence_of_a_replica{30};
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

std::set<std::string> voters_of(const std::map<std::string, Record>& votes) {
  std::set<std::string> hosts;
  for (const auto& [host, record] : votes) hosts.insert(host);
  return hosts;
}

}  // namespace

RecordWriter::RecordWriter(Herd& herd, RecordTable& table)
    : herd_(herd), table_(table), writing_(herd.tasks.executor()) {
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

std::string RecordWriter::why_stuck(const Record& record,
                                    const std::set<std::string>& present) const {
  if (record.is_agreed_by(present, forgotten_)) return "";
  std::vector<std::string> away;
  for (const std::string& host : record.all_hosts()) {
    if (!present.contains(host) && !is_forgotten(host)) away.push_back(host);
  }
  return "its record is on hosts that are away: " + join(away) +
         " (\"dockherd forget\" those that are gone for good)";
}

Error RecordWriter::not_agreed(const Record& record, const StepAnswers& answers,
                               bool to_promise) const {
  std::string why = why_stuck(record, working_hosts(herd_));
  for (const auto& [host, answer] : answers) {
    const auto vote = vote_in(answer, to_promise);
    if (why.empty() && !vote)
      why = "its record cannot be written: " + of_host(host, vote.error()).message;
  }
  return {errc::peer_lost,
          record.key + ": " + (why.empty() ? "others change it, too; try again" : why)};
}

/// The hosts that have said yes, and what they hold.
std::map<std::string, Record> RecordWriter::votes_in(const StepAnswers& answers, bool to_promise) {
  std::map<std::string, Record> votes;
  for (const auto& [host, answer] : answers) {
    auto vote = vote_in(answer, to_promise);
    if (!vote) continue;
    term_ = std::max(term_, vote->promised.term);
    if (vote->yes) votes[host] = std::move(vote->record);
  }
  return votes;
}

/// The newest version, with the stamp of the new term.
asio::awaitable<Result<Record>> RecordWriter::begin_term(std::string key,
                                                         std::vector<std::string> hosts) {
  Record expected = table_.last_of(key), question;
  if (expected.key.empty() || expected.is_void) {
    expected.hosts = hosts.empty() ? with_more_hosts(key, {}, working_hosts(herd_)) : hosts;
    expected.former.clear();
  }
  if (expected.hosts.empty()) co_return Error(errc::daemon_down, "no daemon of the herd answers");
  expected.key = question.key = key;
  // By the time, too: a new record comes after any old one of its name that a host brings back.
  term_ = std::max({term_, expected.stamp.term, wall_seconds(herd_) * 1'000}) + 1;
  question.stamp = {term_, herd_.self().short_hex(), 0};
  const auto read = [&](const StepAnswers& answers) {
    return read_copies(expected, votes_in(answers, true), forgotten_, wall_seconds(herd_));
  };
  const std::function enough = [&](const StepAnswers& answers) {
    // Hosts that were forgotten can be a majority of a record that the others have removed since.
    // So every host that is there is heard, unless three hosts have written the record lately.
    const RecordReading reading = read(answers);
    return reading.is_complete && reading.newest.hosts.size() >= replicas_of_a_record &&
           !reading.newest.may_be_outdated(wall_seconds(herd_));
  };
  for (std::set<std::string> asked = expected.all_hosts();;) {
    const auto answers =
        co_await ask_hosts(herd_, asked, "promise", question, herd_.settings.task_timeout, enough);
    RecordReading reading = read(answers);
    Record& record = reading.newest;
    // Of two hosts the first is enough. But the other may know of an old record of that name with a
    // higher term, which a host that returns would put in the place of the new one.
    if (record.hosts.size() < replicas_of_a_record && is_refused_by_any(answers))
      co_return not_agreed(record, answers, true);
    if (reading.is_complete) {
      record.is_sure = true;
      if (record.is_void && !expected.is_void && record.stamp != Stamp()) {
        table_.announce(record, true);
        co_return Error(errc::peer_lost, key + " has been removed");
      }
      record.stamp = question.stamp;
      co_return std::move(record);
    }
    const std::size_t before = asked.size();
    asked.merge(record.all_hosts());
    if (asked.size() == before) co_return not_agreed(record, answers, true);
  }
}

asio::awaitable<Result<void>> RecordWriter::commit(Record record, bool is_urgent) {
  const bool removes = record.body.is_null();
  const auto is_agreed = [&](const StepAnswers& answers) {
    return record.is_agreed_by(voters_of(votes_in(answers, false)), forgotten_);
  };
  const std::function enough = [&](const StepAnswers& answers) {
    return !removes && is_agreed(answers);
  };
  record.is_sure = record.is_void = false;
  record.written = wall_seconds(herd_);
  const auto answers = co_await ask_hosts(herd_, record.all_hosts(), "take", record,
                                          herd_.settings.task_timeout, enough);
  if (!is_agreed(answers)) co_return not_agreed(record, answers, false);
  record.is_sure = true;
  record.is_void = removes && !record.has_stray_copies &&
                   voters_of(votes_in(answers, false)) == record.all_hosts();
  table_.announce(std::move(record), is_urgent || removes);
  co_return Result<void>();
}

asio::awaitable<Result<void>> RecordWriter::try_change(std::string key, RecordEdit edit,
                                                       bool is_urgent,
                                                       std::vector<std::string> hosts) {
  const KeyedMutex::Lock lock = co_await writing_.lock(key);
  const std::int64_t meetings = table_.meetings();
  Result<Record> record = table_.last_of(key);
  const bool goes_on = leads(*record) && !written_[key].is_spent;
  if (!goes_on) record = co_await begin_term(key, std::move(hosts));
  if (!record) co_return record.error();
  if (auto done = edit(record->body); !done) co_return done.error();
  if (dump_json(record->body).size() > most_record_bytes)
    co_return Error(errc::too_large, key + " has more than 2 MiB");
  if (!record->former.empty()) {
    if (goes_on) record->former.clear();
  } else if (std::vector<std::string> next = next_hosts(*record, working_hosts(herd_));
             next != record->hosts) {
    record->former = std::exchange(record->hosts, std::move(next));
    record->has_stray_copies |= record->all_hosts().size() > record->hosts.size();
  }
  ++record->stamp.count;
  written_[key].is_spent = true;
  auto committed = co_await commit(*record, is_urgent);
  written_.erase(key);
  if (committed && !record->body.is_null()) written_[key] = {record->stamp, meetings};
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
