// Finds the judge: the agent that decides about something that must be unique or bounded in the
// whole herd, as a container's name, a user's quota, the key of a create.
//
// The judge is computed from the subject and the agents that are there (rendezvous hashing). So all
// nodes ask the same one, and no agent judges everything. While agents join or are lost, nodes may
// ask different judges for a moment: then each decides by what it knows, as in a split herd.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/state/herd.hpp"
#include "bus/event_bus.hpp"

namespace dockherd::agent {

/// The first judge that is not in `left_out`; this node when nobody is left. Subjects of different
/// kinds need different beginnings: "quota ada".
NodeId judge_of(const Herd& herd, std::string_view subject, const std::set<NodeId>& left_out = {});

/// All agents but those left out, in the order in which they judge.
std::vector<NodeId> judges_of(const Herd& herd, std::string_view subject,
                              const std::set<NodeId>& left_out = {});

/// Whether the node is one of the first `judges`.
bool is_judge_of(const Herd& herd, std::string_view subject, const NodeId& node,
                 std::size_t judges);

struct JudgeRequest {
  JudgeRequest(std::string what, std::string encoded_verb, Duration timeout)
      : subject(std::move(what)), verb(std::move(encoded_verb)), answers_in(timeout) {}

  std::string subject;
  std::string verb;
  Duration answers_in;
  /// Any other status is no verdict: that agent is stopping, busy or of an older version.
  std::set<int> verdicts = {200, 409};
  /// Called with each judge that gave no verdict; it may have granted the claim all the same.
  std::function<void(const NodeId& judge)> on_no_verdict = {};
};

struct Verdict {
  NodeId judge;                     ///< Who was asked last, and is told how the claim ended.
  std::optional<bus::Reply> reply;  ///< Nothing when no agent has judged.
};

/// Asks the judge, and when there is no verdict the next one, limits::judges_asked at most.
asio::awaitable<Verdict> ask_judge(Herd& herd, JudgeRequest request);

}  // namespace dockherd::agent
