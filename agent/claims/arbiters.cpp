#include "agent/claims/arbiters.hpp"

#include <algorithm>
#include <utility>

#include "base/fnv1a.hpp"
#include "base/limits.hpp"

namespace dockherd::agent {

namespace {

/// The agent with the highest rank judges. Agents of all versions must find the same one.
std::pair<std::uint64_t, NodeId> rank_of(std::string_view subject, const NodeId& node) {
  return {fnv1a(fnv1a(fnv1a_start, subject), node.raw()), node};
}

}  // namespace

NodeId judge_of(const Herd& herd, std::string_view subject, const std::set<NodeId>& left_out) {
  std::optional<std::pair<std::uint64_t, NodeId>> first;
  for (const auto& [node, status] : herd.nodes.nodes()) {
    if (left_out.contains(node)) continue;
    const auto rank = rank_of(subject, node);
    if (!first || rank > *first) first = rank;
  }
  return first ? first->second : herd.self();
}

std::vector<NodeId> judges_of(const Herd& herd, std::string_view subject,
                              const std::set<NodeId>& left_out) {
  std::vector<std::pair<std::uint64_t, NodeId>> ranked;
  for (const auto& [node, status] : herd.nodes.nodes()) {
    if (!left_out.contains(node)) ranked.push_back(rank_of(subject, node));
  }
  std::sort(ranked.rbegin(), ranked.rend());
  std::vector<NodeId> judges;
  judges.reserve(ranked.size());
  for (const auto& [rank, node] : ranked) judges.push_back(node);
  return judges;
}

/// Does not rank all nodes: most are found to be no judge after a few comparisons.
bool is_judge_of(const Herd& herd, std::string_view subject, const NodeId& node,
                 std::size_t judges) {
  const auto own = rank_of(subject, node);
  std::size_t before = 0;
  for (const auto& [other, status] : herd.nodes.nodes()) {
    if (rank_of(subject, other) > own && ++before >= judges) return false;
  }
  return true;
}

asio::awaitable<Verdict> ask_judge(Herd& herd, JudgeRequest request) {
  Verdict verdict;
  std::set<NodeId> silent;
  for (std::size_t asked = 0; asked < limits::judges_asked; ++asked) {
    // Chosen anew each time: agents may have come and gone while we waited for one.
    verdict.judge = judge_of(herd, request.subject, silent);
    const TimePoint deadline = herd.clock.now() + request.answers_in;
    auto reply =
        co_await herd.bus.request(verdict.judge, request.verb, deadline, true, bus::Lane::control);
    if (reply && request.verdicts.contains(reply->status)) {
      verdict.reply = *std::move(reply);
      break;
    }
    if (request.on_no_verdict) request.on_no_verdict(verdict.judge);
    silent.insert(verdict.judge);
  }
  co_return verdict;
}

}  // namespace dockherd::agent
