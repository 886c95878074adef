// A card is all that the herd knows of one job or cluster. Three hosts hold it, and a change counts
// once two of them have it. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/cards/records.hpp"

namespace dockherd::agent {

inline constexpr std::size_t hosts_of_a_card = 3;
/// For this long a removed card is remembered. Cards in use are written more often than that.
inline constexpr std::chrono::minutes card_memory{10};

/// Orders the versions of a card. A writer takes a new term, and counts its writes in it from 1.
struct Stamp {
  std::int64_t term = 0;
  std::string writer;
  std::int64_t count = 0;

  auto operator<=>(const Stamp&) const = default;
};
DOCKHERD_RECORD(Stamp, term, writer, count)

struct Card {
  std::string key;  ///< "job/sim.ann"; empty: there is no card.
  Stamp stamp;
  std::vector<std::string> hosts;
  std::vector<std::string> former;  ///< While the hosts change, those before must agree, too.
  std::int64_t written = 0;         ///< Seconds since 1970.
  json body;                        ///< Null: it was removed.
  bool is_sure = false;             ///< Enough hosts are known to have taken this version.
  bool is_void = false;             ///< No host needs this version or an older one any more.

  std::set<std::string> all_hosts() const;
  /// Of two hosts the first by name is enough. `forgotten` ones do not count.
  bool is_agreed_by(const std::set<std::string>& some,
                    const std::set<std::string>& forgotten) const;
};
DOCKHERD_RECORD(Card, key, stamp, hosts, former, written, body, is_sure, is_void)

/// What one host holds.
struct CardCopy {
  std::string key;
  Stamp promised;  ///< It takes no version before this one.
  Card card;

  /// Both are false when a later writer has come first.
  bool promise(const Stamp& term);
  bool take(Card version);
};
DOCKHERD_RECORD(CardCopy, key, promised, card)

/// What the copies of some hosts say.
struct CardReading {
  Card newest;               ///< Void when the card is gone, or never was.
  bool is_complete = false;  ///< No other host can have a later version that counts.
};

/// `expected` has the hosts that were asked. `now`: seconds since 1970.
CardReading read_copies(const Card& expected, const std::map<std::string, Card>& by_host,
                        const std::set<std::string>& forgotten, std::int64_t now);

/// Fills `hosts` up with the same ones of `present` on all agents.
std::vector<std::string> with_more_hosts(const std::string& key, std::vector<std::string> hosts,
                                         const std::set<std::string>& present);

}  // namespace dockherd::agent
