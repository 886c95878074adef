// Decides whether something is logged again. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace dockherd::http {

/// Errors of one address are logged once a minute. If there are more addresses than are
/// remembered, one error per second is logged for all the others.
class LogThrottle {
 public:
  /// Whether to log it now. If so, it counts as logged.
  bool may_log(std::string_view what, TimePoint now);

 private:
  std::map<std::string, TimePoint, std::less<>> said_;
  TimePoint crowded_until_ = TimePoint::min();
};

}  // namespace dockherd::http
