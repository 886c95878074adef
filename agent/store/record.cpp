#include "agent/store/record.hpp"

#include <algorithm>

#include "agent/state/reschedule_rules.hpp"
#include "base/ranking.hpp"

namespace dockherd::agent {

namespace {

/// A change of hosts that reached only a new host, of a card that has been removed since: most of
/// the former hosts have answered, and none has a copy.
bool is_left_over(const Card& card, const std::set<std::string>& with,
                  const std::set<std::string>& without) {
  const auto among = [&card](const std::set<std::string>& hosts) {
    return std::ranges::count_if(
        card.former, [&hosts](const std::string& host) { return hosts.contains(host); });
  };
  return !card.is_sure && among(with) == 0 && 2 * among(without) > std::ssize(card.former);
}

}  // namespace

std::set<std::string> Card::all_hosts() const {
  std::set<std::string> all(hosts.begin(), hosts.end());
  all.insert(former.begin(), former.end());
  return all;
}

bool Card::is_agreed_by(const std::set<std::string>& some,
                        const std::set<std::string>& forgotten) const {
  for (const std::vector<std::string>* group : {&hosts, &former}) {
    std::vector<std::string> here, away;
    for (const std::string& host : *group) (some.contains(host) ? here : away).push_back(host);
    const auto is_forgotten = [&](const std::string& host) { return forgotten.contains(host); };
    if (!may_reschedule(here, away) && !std::all_of(away.begin(), away.end(), is_forgotten))
      return false;
  }
  return true;
}

Result<Card> card_from(const json& value, std::string_view what) {
  auto card = record_from<Card>(value, what);
  if (!card) return card;
  if (!value.contains("key")) return malformed_record(what, "it has no key");
  if (!card->key.empty() && (card->stamp.term <= 0 || card->hosts.empty()))
    return malformed_record(what, "it has no stamp or no hosts");
  return card;
}

Result<CardVote> vote_from(const json& answer, bool to_promise) {
  const json& yes = member_at(answer, {"yes"});
  if (!yes.is_boolean()) return malformed_record("its vote", "it says neither yes nor no");
  auto promised = record_from<Stamp>(member_at(answer, {"promised"}), "its promise");
  if (!promised) return promised.error();
  CardVote vote{yes.get<bool>(), std::move(*promised), Card()};
  if (!vote.yes || !to_promise) return vote;
  auto card = card_from(member_at(answer, {"card"}), "its copy");
  if (!card) return card.error();
  vote.card = std::move(*card);
  return vote;
}

bool CardCopy::promise(const Stamp& term) {
  if (term < promised) return false;
  promised = term;
  return true;
}

bool CardCopy::take(Card version) {
  if (!promise(version.stamp)) return false;
  card = std::move(version);
  return true;
}

CardReading read_copies(const Card& expected, const std::map<std::string, Card>& by_host,
                        const std::set<std::string>& forgotten, std::int64_t now) {
  const Card* newest = expected.is_sure && !expected.is_void ? &expected : nullptr;
  std::set<std::string> all, with, without;
  for (const auto& [host, card] : by_host) {
    const bool has_it = !card.key.empty() && !(expected.is_void && card.stamp <= expected.stamp);
    all.insert(host);
    (has_it ? with : without).insert(host);
    if (has_it && (newest == nullptr || card.stamp > newest->stamp)) newest = &card;
  }
  CardReading reading{newest == nullptr ? expected : *newest};
  Card& card = reading.newest;
  // A host that has nothing has missed a young card, and may have forgotten the removal of an old
  // one. A card from the future was written by another clock, and may be of any age.
  const bool is_old =
      newest != nullptr && std::chrono::abs(std::chrono::seconds(now - card.written)) > card_memory;
  const bool was_removed =
      is_old && !card.is_agreed_by(with, forgotten) && card.is_agreed_by(without, forgotten);
  if (newest == nullptr || was_removed || is_left_over(card, with, without)) {
    card.is_void = true;
    card.body = json();
    reading.is_complete = newest != nullptr || card.is_agreed_by(without, forgotten);
    return reading;
  }
  // When only forgotten hosts could tell whether it was missed or removed, the card is kept.
  const std::set<std::string> hosts = card.all_hosts();
  const auto is_forgotten = [&](const std::string& host) { return forgotten.contains(host); };
  const auto is_heard = [&](const std::string& host) {
    return all.contains(host) || is_forgotten(host);
  };
  reading.is_complete =
      card.is_agreed_by(is_old ? with : all, forgotten) ||
      (std::ranges::any_of(hosts, is_forgotten) && std::ranges::all_of(hosts, is_heard));
  return reading;
}

std::vector<std::string> with_more_hosts(const std::string& key, std::vector<std::string> hosts,
                                         const std::set<std::string>& present) {
  if (hosts.size() >= hosts_of_a_card) return hosts;
  for (const std::string& host : rank_for(Ranking::replicas, key, present)) {
    if (hosts.size() < hosts_of_a_card && std::count(hosts.begin(), hosts.end(), host) == 0)
      hosts.push_back(host);
  }
  return hosts;
}

}  // namespace dockherd::agent
