// Asks several hosts about their histories.
#pragma once

#include "agent/state/herd.hpp"

namespace dockherd::agent {

struct HistoryAnswers {
  std::vector<json> answers;
  /// The hosts that are away or have not answered. An agent of an earlier release has no history,
  /// and does not count.
  std::vector<std::string> missing;
};

asio::awaitable<HistoryAnswers> ask_for_history(Herd& herd, std::set<std::string> hosts,
                                                std::string step, json body);
/// Including those that are away.
std::set<std::string> all_hostnames(const Herd& herd);

}  // namespace dockherd::agent
