#include "agent/actions/herd_client.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

ActionReply to_reply(const Result<bus::Reply>& answer, const std::string& hostname) {
  if (!answer) {
    const Error error = answer.error().at_node(hostname);
    return {http_api::http_status(error), error_envelope(error), error.code};
  }
  ActionReply reply(answer->status, answer->body);
  if (reply.status == 200) return reply;
  reply.code = code_of(reply.body);
  // An error that the other agent's bus wrote has neither status nor hostname, so they are added.
  reply.body = with_envelope(reply, hostname);
  return reply;
}

Result<NodeId> HerdClient::node_named(const std::string& hostname) const {
  const std::vector<NodeId> found = herd_.nodes.named(hostname);
  if (found.size() == 1) return found.front();
  if (found.size() > 1) {
    return Error(errc::ambiguous, "several agents have the hostname " + quote_json(hostname))
        .at_field("hostname");
  }
  for (const LostNode& lost : herd_.nodes.lost(herd_.clock.now())) {
    if (lost.hostname != hostname) continue;
    return Error(errc::not_sent, hostname + " is lost: " + lost.reason).at_node(hostname);
  }
  std::vector<std::string> known;
  for (const auto& [node, status] : herd_.nodes.nodes()) known.push_back(status.hostname);
  std::sort(known.begin(), known.end());
  return Error(errc::not_found, "no host " + quote_json(hostname) + " in the herd, expected " +
                                    suggest(hostname, {known.begin(), known.end()}))
      .at_field("hostname");
}

std::vector<std::string> HerdClient::lost_hosts() const {
  std::vector<std::string> hostnames;
  for (const LostNode& lost : herd_.nodes.lost(herd_.clock.now())) {
    hostnames.push_back(lost.hostname);
  }
  std::sort(hostnames.begin(), hostnames.end());
  return hostnames;
}

asio::awaitable<Result<bus::Reply>> HerdClient::ask(NodeId node, std::string action,
                                                    TimePoint deadline, bus::Lane lane) const {
  co_return co_await herd_.bus.request(node, std::move(action), deadline, true, lane);
}

asio::awaitable<std::vector<NodeAnswer>> HerdClient::ask_all(std::string action, TimePoint deadline,
                                                             bus::Lane lane) const {
  std::vector<NodeId> nodes;
  std::vector<std::string> hostnames;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    nodes.push_back(node);
    hostnames.push_back(status.hostname);
  }
  auto gathered =
      co_await herd_.bus.gather(std::move(nodes), std::move(action), deadline, true, lane);
  std::vector<NodeAnswer> answers;
  answers.reserve(gathered.size());
  for (std::size_t i = 0; i < gathered.size(); ++i) {
    answers.emplace_back(gathered[i].node, std::move(hostnames[i]), std::move(gathered[i].reply));
  }
  std::ranges::stable_sort(answers,
                           [](const auto& a, const auto& b) { return a.hostname < b.hostname; });
  co_return answers;
}

/// An agent's messages arrive in order, so any answer comes after its earlier notices.
asio::awaitable<void> HerdClient::catch_up() const {
  co_await ask_all(R"({"action":"whoami"})", herd_.clock.now() + std::chrono::milliseconds(500),
                   bus::Lane::control);
}

}  // namespace dockherd::agent
