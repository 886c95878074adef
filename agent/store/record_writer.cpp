#include "agent/store/record_writer.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr unsigned card_tries = 8;
constexpr std::size_t most_card_bytes = 2u << 20;

Result<CardVote> vote_in(const Result<json>& answer, bool to_promise) {
  if (!answer) return answer.error();
  return vote_from(*answer, to_promise);
}

bool is_refused_by_any(const StepAnswers& answers) {
  return std::ranges::any_of(answers, [](const auto& each) {
    const auto vote = vote_in(each.second, true);
    return vote && !vote->yes;
  });
}

std::set<std::string> voters_of(const std::map<std::string, Card>& votes) {
  std::set<std::string> hosts;
  for (const auto& [host, card] : votes) hosts.insert(host);
  return hosts;
}

}  // namespace

CardWriter::CardWriter(Herd& herd, CardTable& table)
    : herd_(herd), table_(table), writing_(herd.tasks.executor()) {
  herd.events.peer_needs_state.connect(
      [this](const NodeId& peer) { forgotten_.erase(herd_.hostname_of(peer)); });
}

bool CardWriter::leads(const Card& card) const {
  const auto own = written_.find(card.key);
  return own != written_.end() && own->second.stamp == card.stamp &&
         own->second.meetings == table_.meetings();
}

std::vector<std::string> CardWriter::next_hosts(const Card& card,
                                                const std::set<std::string>& present) {
  const TimePoint now = herd_.clock.now();
  std::vector<std::string> staying, away;
  for (const std::string& host : card.hosts) {
    if (present.contains(host)) away_since_.erase(host);
    const bool stays =
        present.contains(host) ||
        now - away_since_.try_emplace(host, now).first->second < herd_.settings.lost_task_after;
    if (!is_forgotten(host)) (stays ? staying : away).push_back(host);
  }
  std::vector<std::string> hosts = with_more_hosts(card.key, std::move(staying), present);
  hosts.insert(hosts.end(), away.begin(), away.end());
  hosts.resize(std::min(hosts.size(), hosts_of_a_card));
  return hosts.empty() || std::is_permutation(hosts.begin(), hosts.end(), card.hosts.begin(),
                                              card.hosts.end())
             ? card.hosts
             : hosts;
}

std::string CardWriter::why_stuck(const Card& card, const std::set<std::string>& present) const {
  if (card.is_agreed_by(present, forgotten_)) return "";
  std::vector<std::string> away;
  for (const std::string& host : card.all_hosts()) {
    if (!present.contains(host) && !is_forgotten(host)) away.push_back(host);
  }
  return "its card is on hosts that are away: " + join(away) +
         " (\"dockherd forget\" those that are gone for good)";
}

Error CardWriter::not_agreed(const Card& card, const StepAnswers& answers, bool to_promise) const {
  std::string why = why_stuck(card, working_hosts(herd_));
  for (const auto& [host, answer] : answers) {
    const auto vote = vote_in(answer, to_promise);
    if (why.empty() && !vote)
      why = "its card cannot be written: " + of_host(host, vote.error()).message;
  }
  return {errc::peer_lost,
          card.key + ": " + (why.empty() ? "others change it, too; try again" : why)};
}

/// The hosts that have said yes, and what they hold.
std::map<std::string, Card> CardWriter::votes_in(const StepAnswers& answers, bool to_promise) {
  std::map<std::string, Card> votes;
  for (const auto& [host, answer] : answers) {
    auto vote = vote_in(answer, to_promise);
    if (!vote) continue;
    term_ = std::max(term_, vote->promised.term);
    if (vote->yes) votes[host] = std::move(vote->card);
  }
  return votes;
}

/// The newest version, with the stamp of the new term.
asio::awaitable<Result<Card>> CardWriter::begin_term(std::string key,
                                                     std::vector<std::string> hosts) {
  Card expected = table_.last_of(key), question;
  if (expected.key.empty() || expected.is_void) {
    expected.hosts = hosts.empty() ? with_more_hosts(key, {}, working_hosts(herd_)) : hosts;
    expected.former.clear();
  }
  if (expected.hosts.empty()) co_return Error(errc::daemon_down, "no daemon of the herd answers");
  expected.key = question.key = key;
  // By the time, too: a new card comes after any old one of its name that a host brings back.
  term_ = std::max({term_, expected.stamp.term, wall_seconds(herd_) * 1'000}) + 1;
  question.stamp = {term_, herd_.self().short_hex(), 0};
  const auto read = [&](const StepAnswers& answers) {
    return read_copies(expected, votes_in(answers, true), forgotten_, wall_seconds(herd_));
  };
  const std::function enough = [&](const StepAnswers& answers) {
    // Hosts that were forgotten can be a majority of a card that the others have removed since. So
    // every host that is there is heard, unless three hosts have written the card lately.
    const CardReading reading = read(answers);
    return reading.is_complete && reading.newest.hosts.size() >= hosts_of_a_card &&
           !reading.newest.may_be_outdated(wall_seconds(herd_));
  };
  for (std::set<std::string> asked = expected.all_hosts();;) {
    const auto answers =
        co_await ask_hosts(herd_, asked, "promise", question, herd_.settings.task_timeout, enough);
    CardReading reading = read(answers);
    Card& card = reading.newest;
    // Of two hosts the first is enough. But the other may know of an old card of that name with a
    // higher term, which a host that returns would put in the place of the new one.
    if (card.hosts.size() < hosts_of_a_card && is_refused_by_any(answers))
      co_return not_agreed(card, answers, true);
    if (reading.is_complete) {
      card.is_sure = true;
      if (card.is_void && !expected.is_void && card.stamp != Stamp()) {
        table_.announce(card, true);
        co_return Error(errc::peer_lost, key + " has been removed");
      }
      card.stamp = question.stamp;
      co_return std::move(card);
    }
    const std::size_t before = asked.size();
    asked.merge(card.all_hosts());
    if (asked.size() == before) co_return not_agreed(card, answers, true);
  }
}

asio::awaitable<Result<void>> CardWriter::commit(Card card, bool is_urgent) {
  const bool removes = card.body.is_null();
  const auto is_agreed = [&](const StepAnswers& answers) {
    return card.is_agreed_by(voters_of(votes_in(answers, false)), forgotten_);
  };
  const std::function enough = [&](const StepAnswers& answers) {
    return !removes && is_agreed(answers);
  };
  card.is_sure = card.is_void = false;
  card.written = wall_seconds(herd_);
  const auto answers = co_await ask_hosts(herd_, card.all_hosts(), "take", card,
                                          herd_.settings.task_timeout, enough);
  if (!is_agreed(answers)) co_return not_agreed(card, answers, false);
  card.is_sure = true;
  card.is_void =
      removes && !card.has_stray_copies && voters_of(votes_in(answers, false)) == card.all_hosts();
  table_.announce(std::move(card), is_urgent || removes);
  co_return Result<void>();
}

asio::awaitable<Result<void>> CardWriter::try_change(std::string key, CardEdit edit, bool is_urgent,
                                                     std::vector<std::string> hosts) {
  const KeyedMutex::Lock lock = co_await writing_.lock(key);
  const std::int64_t meetings = table_.meetings();
  Result<Card> card = table_.last_of(key);
  const bool goes_on = leads(*card) && !written_[key].is_spent;
  if (!goes_on) card = co_await begin_term(key, std::move(hosts));
  if (!card) co_return card.error();
  if (auto done = edit(card->body); !done) co_return done.error();
  if (dump_json(card->body).size() > most_card_bytes)
    co_return Error(errc::too_large, key + " has more than 2 MiB");
  if (!card->former.empty()) {
    if (goes_on) card->former.clear();
  } else if (std::vector<std::string> next = next_hosts(*card, working_hosts(herd_));
             next != card->hosts) {
    card->former = std::exchange(card->hosts, std::move(next));
    card->has_stray_copies |= card->all_hosts().size() > card->hosts.size();
  }
  ++card->stamp.count;
  written_[key].is_spent = true;
  auto committed = co_await commit(*card, is_urgent);
  written_.erase(key);
  if (committed && !card->body.is_null()) written_[key] = {card->stamp, meetings};
  co_return committed;
}

asio::awaitable<Result<void>> CardWriter::change(std::string key, CardEdit edit,
                                                 std::vector<std::string> hosts) {
  const TimePoint deadline = herd_.clock.now() + 2 * herd_.settings.task_timeout;
  for (unsigned tries = 1;; ++tries) {
    auto changed = co_await try_change(key, edit, true, hosts);
    if (changed || changed.error().code != errc::peer_lost || tries == card_tries ||
        herd_.clock.now() > deadline)
      co_return changed;
    co_await herd_.clock.sleep_for(std::chrono::milliseconds(herd_.random() % (10u << tries)));
  }
}

}  // namespace dockherd::agent
