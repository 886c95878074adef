#include "agent/cards/card.hpp"

#include <algorithm>

#include "agent/state/reschedule_rules.hpp"
#include "base/fnv1a.hpp"

namespace dockherd::agent {

std::set<std::string> Card::all_hosts() const {
  std::set<std::string> all(hosts.begin(), hosts.end());
  all.insert(former.begin(), former.end());
  return all;
}

bool Card::is_agreed_by(const std::set<std::string>& some,
                        const std::set<std::string>& forgotten) const {
  for (const std::vector<std::string>* group : {&hosts, &former}) {
    std::vector<std::string> here, away;
    for (const std::string& host : *group) {
      if (!forgotten.contains(host)) (some.contains(host) ? here : away).push_back(host);
    }
    if (!away.empty() && (here.empty() || !may_reschedule(here, away))) return false;
  }
  return true;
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
  // one.
  const bool is_old = newest != nullptr && std::chrono::seconds(now - card.written) > card_memory;
  reading.is_complete = card.is_agreed_by(is_old ? with : all, forgotten);
  if (newest == nullptr ||
      (is_old && !reading.is_complete && card.is_agreed_by(without, forgotten))) {
    card.is_void = true;
    card.body = json();
    reading.is_complete = card.is_agreed_by(without, forgotten);
  }
  return reading;
}

std::vector<std::string> with_more_hosts(const std::string& key, std::vector<std::string> hosts,
                                         const std::set<std::string>& present) {
  if (hosts.size() >= hosts_of_a_card) return hosts;
  std::map<std::uint64_t, std::string> ranked;
  for (const std::string& host : present) ranked[fnv1a(fnv1a(fnv1a_start, host), key)] = host;
  for (const auto& [rank, host] : ranked) {
    if (hosts.size() < hosts_of_a_card && std::count(hosts.begin(), hosts.end(), host) == 0)
      hosts.push_back(host);
  }
  return hosts;
}

}  // namespace dockherd::agent
