// The time by the clocks of several hosts, for deleting: one wrong clock must not delete anything.
#pragma once

#include <cstdint>
#include <string>
#include <vector>
#include "agent/store/agent_steps.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

/// Seconds since 1970.
struct SharedTime {
  std::int64_t earliest = 0;  ///< This clock and more than half of all have reached it.
  std::int64_t latest = 0;    ///< Neither this clock nor more than half of all have passed it.
};

/// `others`: the readings of the other hosts' clocks. Pure.
SharedTime shared_time_of(std::int64_t own, std::vector<std::int64_t> others);

/// Asks the hosts of the record, and some others. When the record has other hosts and no other host
/// answers, `earliest` is 0.
asio::awaitable<SharedTime> ask_time(Herd& herd, const Store& store, std::string key);

}  // namespace dockherd::agent
