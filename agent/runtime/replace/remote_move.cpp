#include "agent/runtime/replace/remote_move.hpp"

#include "agent/actions/herd_client.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

asio::awaitable<Result<json>> follow_move(Herd& herd, NodeId agent, std::string container,
                                          std::function<bool(const json& row)> on_row) {
  constexpr std::chrono::milliseconds poll_interval{250};
  const HerdClient peers(herd);
  const MoveAction list;
  const std::string host = herd.hostname_of(agent);
  for (;;) {
    co_await herd.clock.sleep_for(poll_interval);
    if (herd.nodes.find(agent) == nullptr)
      co_return Error(errc::peer_lost, "the agent of " + host + " was lost; see dockherd moves");
    const auto reply = co_await peers.ask(agent, encode_action(list), peers.task_deadline());
    const auto answer = reply ? answer_in(reply->status, reply->body) : reply.error();
    if (!answer) continue;
    json row;
    for (const json& each : member_at(*answer, {"moves"})) {
      if (find_text(each, "id") == container) row = each;
    }
    if (row.is_null()) co_return Error(errc::peer_lost, host + " does not know the result");
    const std::string state = find_text(row, "state");
    if (state != "waiting" && state != "moving") co_return row;
    if (!on_row(row)) co_return Error(errc::canceled, "stopped waiting for it");
  }
}

}  // namespace dockherd::agent
