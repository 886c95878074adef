#include "agent/claims/arbiters.hpp"

#include <utility>

#include "base/limits.hpp"
#include "base/ranking.hpp"

namespace dockherd::agent {

namespace {

std::vector<NodeId> agents_without(const Herd& herd, const std::set<NodeId>& left_out) {
  std::vector<NodeId> agents;
  agents.reserve(herd.nodes.nodes().size());
  for (const auto& [node, status] : herd.nodes.nodes()) {
    if (!left_out.contains(node)) agents.push_back(node);
  }
  return agents;
}

}  // namespace

NodeId arbiter_of(const Herd& herd, std::string_view subject, const std::set<NodeId>& left_out) {
  const auto first = rank_for(Ranking::agents, subject, agents_without(herd, left_out), 1);
  return first.empty() ? herd.self() : first.front();
}

std::vector<NodeId> arbiters_of(const Herd& herd, std::string_view subject,
                                const std::set<NodeId>& left_out) {
  return rank_for(Ranking::agents, subject, agents_without(herd, left_out));
}

/// Does not rank all agents, because a few comparisons rule most of them out.
bool is_arbiter_of(const Herd& herd, std::string_view subject, const NodeId& node,
                   std::size_t arbiters) {
  const std::pair own(weight_in(Ranking::agents, subject, node), node);
  std::size_t before = 0;
  for (const auto& [other, status] : herd.nodes.nodes()) {
    if (std::pair(weight_in(Ranking::agents, subject, other), other) > own && ++before >= arbiters)
      return false;
  }
  return true;
}

asio::awaitable<Verdict> ask_arbiter(Herd& herd, ArbiterRequest request) {
  Verdict verdict;
  std::set<NodeId> silent;
  for (std::size_t asked = 0; asked < limits::arbiters_asked; ++asked) {
    // Chosen again each time: agents may have come and gone while we waited for one.
    verdict.arbiter = arbiter_of(herd, request.subject, silent);
    const TimePoint deadline = herd.clock.now() + request.answers_in;
    auto reply = co_await herd.bus.request(verdict.arbiter, request.action, deadline, true,
                                           bus::Lane::control);
    if (reply && request.verdicts.contains(reply->status)) {
      verdict.reply = *std::move(reply);
      break;
    }
    if (request.on_no_verdict) request.on_no_verdict(verdict.arbiter);
    silent.insert(verdict.arbiter);
  }
  co_return verdict;
}

}  // namespace dockherd::agent
