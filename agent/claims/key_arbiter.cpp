#include "agent/claims/key_arbiter.hpp"

#include <algorithm>

#include "agent/claims/arbiters.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::hours remembered_for{1};
/// Longer than the longest pull and the create after it.
constexpr std::chrono::minutes longest_request{12};
/// A lost agent that is back within this time goes on with its request.
constexpr std::chrono::seconds may_be_back{3};

}  // namespace

std::vector<NodeId> key_arbiters(const Herd& herd, const std::string& key,
                                 const std::set<NodeId>& left_out) {
  return arbiters_of(herd, "key " + key, left_out);
}

bool KeyArbiter::is_arbiter(const std::string& key, const NodeId& node) const {
  return is_arbiter_of(herd_, "key " + key, node, arbiters_of_a_key);
}

/// Forgets what has expired, and if there are still too many the one that expires next. False when
/// all others are in use.
bool KeyArbiter::make_room() {
  const TimePoint now = herd_.clock.now();
  std::erase_if(entries_, [now](const auto& entry) {
    const Entry& of_key = entry.second;
    return of_key.until <= now && (of_key.token.empty() || of_key.lease <= now);
  });
  if (entries_.size() < limits::create_keys) return true;
  auto oldest = entries_.end();
  for (auto it = entries_.begin(); it != entries_.end(); ++it) {
    if (!it->second.token.empty()) continue;
    if (oldest == entries_.end() || it->second.until < oldest->second.until) oldest = it;
  }
  if (oldest == entries_.end()) return false;
  entries_.erase(oldest);
  return true;
}

ActionReply KeyArbiter::decide(const NodeId& from, const ClaimKeyAction& action) {
  if (!entries_.contains(action.key) && !make_room()) {
    return http_api::error_reply(
        Error(errc::busy, "too many creates with idempotency keys are in progress"));
  }
  Entry& entry = entries_[action.key];
  const TimePoint now = herd_.clock.now();
  // A claim whose lease is over does not count: the notice of its end may have been lost.
  if (!entry.token.empty() && now < entry.lease && entry.token != action.token) {
    Error under_way(errc::docker_refused, "a create with this key is in progress");
    under_way.docker_status = 409;
    return http_api::error_reply(under_way);
  }
  entry.from = from;
  entry.token = action.token;
  entry.lease = now + longest_request;
  if (entry.until <= now) entry.given.clear();
  json given = json::object();
  for (const auto& [item, host] : entry.given) given[std::to_string(item)] = host;
  return {200, dump_json(json{{"given", std::move(given)}})};
}

Result<void> KeyArbiter::noted(const NodeId& from, const std::string& notice) {
  auto news = decode_key_news(notice);
  if (!news) return news.error();
  if (!news->token) return remember(news->key, std::move(news->given));
  auto entry = entries_.find(news->key);
  const bool is_free = entry == entries_.end() || entry->second.token.empty();
  if (is_free) {
    // An agent that decides in place of a lost one hears of running requests like this.
    if (news->ended || (entry == entries_.end() && !make_room())) return {};
    entry = entries_.try_emplace(news->key).first;
    entry->second.from = from;
    entry->second.token = *news->token;
  } else if (entry->second.from != from || entry->second.token != *news->token) {
    return {};
  }
  const TimePoint now = herd_.clock.now();
  entry->second.lease = now + longest_request;
  for (auto& [item, host] : news->given) {
    if (host.empty()) {
      entry->second.given.erase(item);
    } else {
      entry->second.given[item] = std::move(host);
    }
    entry->second.until = now + remembered_for;
  }
  if (news->ended) {
    entry->second.token.clear();
    if (entry->second.given.empty()) entries_.erase(entry);
  }
  return {};
}

Result<void> KeyArbiter::remember(const std::string& key, KeyPlaces places) {
  if (!entries_.contains(key) && !make_room()) return {};
  Entry& entry = entries_[key];
  entry.given.merge(places);
  entry.until = herd_.clock.now() + remembered_for;
  return {};
}

void KeyArbiter::hand_on(const std::string& key, const Entry& entry, const NodeId& arbiter) {
  if (arbiter == herd_.self() || entry.given.empty() || herd_.clock.now() >= entry.until) return;
  KeyNews news;
  news.key = key;
  news.given = entry.given;
  herd_.bus.notify(arbiter, std::string(topic_key), encode_key_news(news));
}

void KeyArbiter::tell(const NodeId& peer) {
  for (auto& [key, entry] : entries_) {
    if (entry.from == peer) entry.lease = herd_.clock.now() + longest_request;
    if (is_arbiter(key, peer)) hand_on(key, entry, peer);
  }
}

/// Passes on what this arbiter knows when the other arbiter of a key is lost. The new arbiter may
/// have been there all the time, and so was not told when it joined. Without this, nobody would
/// know once both arbiters have been lost, one after the other.
void KeyArbiter::on_lost(const NodeId& peer) {
  for (auto& [key, entry] : entries_) {
    if (entry.from == peer) entry.lease = std::min(entry.lease, herd_.clock.now() + may_be_back);
    if (entry.given.empty() || !is_arbiter(key, peer)) continue;
    std::vector<NodeId> arbiters = key_arbiters(herd_, key);
    if (arbiters.size() > arbiters_of_a_key) arbiters.resize(arbiters_of_a_key);
    for (const NodeId& arbiter : arbiters) hand_on(key, entry, arbiter);
  }
}

}  // namespace dockherd::agent
