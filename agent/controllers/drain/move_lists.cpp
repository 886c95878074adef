#include "agent/controllers/drain/move_lists.hpp"

#include "agent/actions/herd_client.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

asio::awaitable<json> list_of_all(Herd& herd, MoveAction action) {
  const HerdClient peers(herd);
  const auto answers = co_await peers.ask_all(encode_action(action), peers.task_deadline());
  json rows = json::array(), missing = json::array();
  for (const NodeAnswer& answer : answers) {
    const Result<json> told = answer.reply ? parse_json(answer.reply->body) : answer.reply.error();
    if (told) {
      for (const json& row : member_at(*told, {rows_key(action)})) rows.push_back(row);
    } else {
      missing.push_back({{"dockerInstance", answer.hostname}, {"error", told.error().message}});
    }
  }
  json all{{rows_key(action), std::move(rows)}, {"missing", std::move(missing)}};
  co_return all;
}

}  // namespace dockherd::agent
