// Keeps execs and the freezes of standby copies apart: runc refuses an exec in a frozen container.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/clock.hpp"

namespace dockherd::agent {

/// For this host's containers, by id. Must outlive its holds.
class FreezeGate {
 public:
  /// Execs wait until its last copy is destroyed.
  using Hold = std::shared_ptr<void>;

  explicit FreezeGate(Clock& clock) : clock_(clock) {}

  /// Before an exec is created. Waits for the end of a freeze.
  boost::asio::awaitable<void> before_exec(std::string container);
  /// Waits until the execs that were just created have had time to start.
  boost::asio::awaitable<Hold> before_freeze(std::vector<std::string> containers);

 private:
  Clock& clock_;
  std::multiset<std::string> held_;
  std::map<std::string, TimePoint> started_by_;
};

}  // namespace dockherd::agent
