// Words a notification, and encodes it for each type of channel. Pure.
#pragma once

#include "agent/controllers/workloads/delivery.hpp"
#include "agent/problems/channel.hpp"
#include "agent/problems/problem_ledger.hpp"

namespace dockherd::agent {

struct Notification {
  std::string event;  ///< "problem-started", "problem-resolved", "channel-recovered" or "test".
  std::string title, text;
  bool is_urgent = false;
  json details = json::object();  ///< Further members for a webhook.
};

/// One message for all of `due`, which is not empty. It includes their consequences in the ledger.
Notification notification_of(const std::vector<LedgerEntry>& due, const ProblemLedger& ledger);

struct MessageOrigin {
  std::string herd;
  std::int64_t time = 0;  ///< Seconds since 1970.
  std::string id;         ///< Random digits.
};

/// Text is escaped so that the receiver shows it as it is, and is cut to the receiver's limit.
Delivery delivery_for(const OpenChannel& to, const Notification& message,
                      const MessageOrigin& origin);

}  // namespace dockherd::agent
