#include "agent/store/record_table.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* topic_cards = "cards";
constexpr std::size_t cards_notice_bytes = 256u << 10;
constexpr std::chrono::milliseconds between_notices{25};
constexpr std::chrono::seconds cards_look{2};
/// Progress is told less often in a larger herd.
constexpr std::chrono::milliseconds news_delay{100}, news_delay_per_host{10};

}  // namespace

CardTable::CardTable(Herd& herd, CardCopies& copies) : herd_(herd), copies_(copies) {
  herd.events.peer_needs_state.connect(std::bind_front(&CardTable::met, this));
  herd.events.on_notice(
      topic_cards, [this](const NodeId&, const std::string& body) { return take_notice(body); });
  herd_.tasks.spawn("cards", keep());
}

CardTable::Version CardTable::find(const std::string& key) const {
  const auto found = known_.find(key);
  return found == known_.end() || found->second.card->body.is_null() ? nullptr : found->second.card;
}

Card CardTable::last_of(const std::string& key) const {
  return known_.contains(key) ? *known_.at(key).card : Card();
}

std::vector<CardTable::Version> CardTable::all(const std::string& prefix) const {
  std::vector<Version> cards;
  for (auto each = known_.lower_bound(prefix);
       each != known_.end() && each->first.starts_with(prefix); ++each) {
    if (!each->second.card->body.is_null()) cards.push_back(each->second.card);
  }
  return cards;
}

std::vector<std::string> CardTable::in_doubt() const {
  std::vector<std::string> keys;
  for (const auto& [key, known] : known_) {
    if (!known.card->is_sure) keys.push_back(key);
  }
  return keys;
}

void CardTable::learn(Card card) {
  if (card.key.empty()) return;
  if (card.is_void) copies_.drop(card);
  const auto rank = [](const Card& each) {
    return std::tie(each.stamp, each.is_void, each.is_sure);
  };
  Known& known = known_[card.key];
  known.heard = herd_.clock.now();
  if (known.card && rank(card) <= rank(*known.card)) return;
  known.card = std::make_shared<const Card>(std::move(card));
  changed.emit();
}

void CardTable::announce(Card card, bool is_urgent) {
  if (is_urgent) {
    herd_.bus.notify_all(topic_cards, "[" + dump_json(card) + "]");
  } else {
    if (untold_.empty()) herd_.tasks.spawn("cards", tell_later());
    untold_.insert(card.key);
  }
  learn(std::move(card));
}

asio::awaitable<void> CardTable::tell_later() {
  co_await herd_.clock.sleep_for(news_delay +
                                 news_delay_per_host * std::ssize(herd_.nodes.nodes()));
  co_await tell(std::exchange(untold_, {}), std::nullopt);
}

/// Without a peer: all. In pieces, as the bus drops a link that has too much unsent.
asio::awaitable<void> CardTable::tell(std::set<std::string> keys, std::optional<NodeId> peer) {
  while (!keys.empty()) {
    std::string list;
    for (; !keys.empty() && list.size() < cards_notice_bytes; keys.erase(keys.begin())) {
      if (const auto known = known_.find(*keys.begin()); known != known_.end())
        list.append(list.empty() ? "[" : ",").append(dump_json(*known->second.card));
    }
    if (list.empty()) break;
    list += "]";
    peer ? herd_.bus.notify(*peer, topic_cards, list) : herd_.bus.notify_all(topic_cards, list);
    if (!keys.empty()) co_await herd_.clock.sleep_for(between_notices);
  }
}

Result<void> CardTable::take_notice(const std::string& body) {
  const auto cards = parse_json(body);
  const auto ignore = [this](const Error& error) {
    herd_.log->warn("a notice of cards is ignored error={}", loggable(error.message, 256));
  };
  if (!cards) {
    ignore(cards.error());
    return {};
  }
  for (const json& each : *cards) {
    auto card = card_from(each, "a card");
    card ? learn(std::move(*card)) : ignore(card.error());
  }
  return {};
}

void CardTable::met(const NodeId& peer) {
  ++meetings_;
  met_[herd_.hostname_of(peer)] = herd_.clock.now();
  std::set<std::string> keys;
  for (const auto& [key, known] : known_) {
    if (known.card->all_hosts().contains(herd_.settings.hostname)) keys.insert(key);
  }
  if (!keys.empty()) herd_.tasks.spawn("cards", tell(std::move(keys), peer));
}

asio::awaitable<void> CardTable::keep() {
  co_await copies_.load();
  std::set<std::string> loaded;
  for (const Card* card : copies_.cards()) {
    loaded.insert(card->key);
    learn(*card);
  }
  co_await tell(std::move(loaded), std::nullopt);
  for (;;) {
    co_await herd_.clock.sleep_for(cards_look);
    if (known_.empty() && copies_.empty()) continue;
    compare_copies();
    forget_old();
    if (herd_.own_status().daemon_up) co_await copies_.tidy();
  }
}

void CardTable::compare_copies() {
  for (const Card* copy : copies_.cards(2 * cards_look)) {
    const auto known = known_.find(copy->key);
    // Its writer has died before it could tell.
    if (known == known_.end() ? !copy->body.is_null() : copy->stamp > known->second.card->stamp)
      announce(*copy, true);
    if (known != known_.end() && known->second.card->is_void) copies_.drop(*known->second.card);
  }
  for (const Card* copy : copies_.cards(2 * card_memory)) {
    const Version newest = find(copy->key);
    if (newest && newest->is_sure && !newest->all_hosts().contains(herd_.settings.hostname))
      copies_.drop(*newest);
  }
}

/// Also cards that were removed while this agent was cut off: their hosts have said nothing of them
/// since.
void CardTable::forget_old() {
  const TimePoint now = herd_.clock.now();
  const std::set<std::string> present = working_hosts(herd_);
  std::erase_if(known_, [&](const auto& each) {
    const Known& known = each.second;
    const auto is_silent = [&](const std::string& host) {
      return present.contains(host) && met_.contains(host) && met_[host] > known.heard &&
             now - met_[host] > 10 * cards_look;
    };
    return now - known.heard > card_memory &&
           !known.card->is_lasting_removal(wall_seconds(herd_)) &&
           (known.card->body.is_null() ||
            std::all_of(known.card->hosts.begin(), known.card->hosts.end(), is_silent));
  });
}

}  // namespace dockherd::agent
