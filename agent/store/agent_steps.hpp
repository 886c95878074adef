// Requests between agents about records, jobs and clusters: the action "work".
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// The agents that know this action, this one among them.
std::vector<NodeId> working_agents(const Herd& herd);
/// The hostnames of those agents whose daemon is up.
std::set<std::string> working_hosts(const Herd& herd);

asio::awaitable<Result<json>> ask_step(Herd& herd, NodeId node, std::string step, json body,
                                       Duration limit);

using StepAnswers = std::map<std::string, Result<json>>;  ///< By hostname.

/// Asks the agents of these hosts, where there are any. Returns when all have answered, or as soon
/// as the answers are `enough`.
asio::awaitable<StepAnswers> ask_hosts(Herd& herd, std::set<std::string> hosts, std::string step,
                                       json body, Duration limit,
                                       std::function<bool(const StepAnswers&)> enough = nullptr);

/// The JSON of a reply to an action, or its error.
Result<json> answer_in(int status, const std::string& body);

/// Seconds since 1970.
std::int64_t wall_seconds(const Herd& herd);

}  // namespace dockherd::agent
