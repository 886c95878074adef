#include "agent/history/kept_logs.hpp"

#include "agent/history/history_answers.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/event_time.hpp"
#include "base/split.hpp"
#include "trust/base64.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_found_logs = 2'000;
constexpr std::chrono::seconds log_piece_timeout{20};

struct LogPieceRequest {
  std::string container;
  LogSelection selection;
  std::int64_t from = 0;
};
DOCKHERD_JSON_STRUCT(LogPieceRequest, container, selection, from)

}  // namespace

LogSelection log_selection_in(const engine_api::Query& query) {
  const auto text = [&query](const char* key) {
    return engine_api::query_value(query, key).value_or("");
  };
  LogSelection selection;
  selection.has_stdout = engine_api::query_flag(query, "stdout");
  selection.has_stderr = engine_api::query_flag(query, "stderr");
  selection.since_nano = read_event_time(text("since")).value_or(0);
  if (const std::int64_t until = read_event_time(text("until")).value_or(0); until > 0)
    selection.until_nano = until;
  selection.tail = digits_of(text("tail"));
  return selection;
}

void keep_last_of_each_slot(std::vector<model::KeptLog>& logs, std::size_t count) {
  const auto slot_of_log = [](const model::KeptLog& log) {
    return log.slot == 0 ? log.host : std::to_string(log.slot);
  };
  std::map<std::string, std::size_t> left;
  for (const model::KeptLog& log : logs) ++left[slot_of_log(log)];
  std::vector<model::KeptLog> last;
  for (model::KeptLog& log : logs) {
    if (left[slot_of_log(log)]-- <= count) last.push_back(std::move(log));
  }
  logs = std::move(last);
}

asio::awaitable<KeptLogs::Found> KeptLogs::find(KeptLogFilter filter, trust::Principal caller) {
  json body = filter;
  HistoryAnswers gathered =
      co_await ask_for_history(herd_, all_hostnames(herd_), list_logs_step, std::move(body));
  Found found{{}, std::move(gathered.missing)};
  for (const json& answer : gathered.answers) {
    for (const json& each : member_at(answer, {"logs"})) {
      auto log = struct_from<model::KeptLog>(each, "a log");
      if (log && (caller.role != trust::Role::operator_ || log->owner == caller.name))
        found.logs.push_back(*std::move(log));
    }
  }
  std::ranges::sort(found.logs, {}, [](const model::KeptLog& log) {
    return std::tie(log.ended, log.started, log.container);
  });
  if (found.logs.size() > max_found_logs)
    found.logs.erase(found.logs.begin(), found.logs.end() - max_found_logs);
  for (const model::KeptLog& log : found.logs) remember(log);
  co_return found;
}

void KeptLogs::remember(const model::KeptLog& log) {
  if (recent_.size() == max_found_logs) older_ = std::exchange(recent_, {});
  recent_[log.task] = log;
}

const model::KeptLog* KeptLogs::found_before(const std::string& task) const {
  for (const auto* logs : {&recent_, &older_}) {
    if (const auto found = logs->find(task); found != logs->end()) return &found->second;
  }
  return nullptr;
}

asio::awaitable<Result<engine_api::KeptLines>> KeptLogs::read(std::string host,
                                                              std::string container,
                                                              LogSelection selection,
                                                              std::int64_t from) {
  const std::vector<NodeId> agents = herd_.nodes.named(host);
  if (agents.empty()) co_return Error(errc::not_sent, "it is away");
  json request = LogPieceRequest{std::move(container), selection, from};
  const auto answer = co_await ask_step(herd_, agents.front(), read_log_step, std::move(request),
                                        log_piece_timeout);
  if (!answer) co_return answer.error();
  engine_api::KeptLines lines;
  lines.frames = trust::from_base64(find_text(*answer, "frames")).value_or("");
  lines.next = static_cast<std::int64_t>(amount_at(*answer, {"next"}));
  co_return lines;
}

asio::awaitable<Result<json>> KeptLogs::answer_list(json filter) {
  const auto wanted = struct_from<KeptLogFilter>(filter, "the filter");
  if (!wanted) co_return wanted.error();
  if (history_ == nullptr) co_return json::object();
  HistoryDatabase::Work<json> work = [chosen = *wanted](SqliteConnection& file) -> Result<json> {
    const auto logs = list_logs(file, chosen);
    if (!logs) return logs.error();
    return json{{"logs", *logs}};
  };
  co_return co_await history_->read(std::move(work));
}

asio::awaitable<Result<json>> KeptLogs::answer_read(json request) {
  const auto wanted = struct_from<LogPieceRequest>(request, "the request");
  if (!wanted) co_return wanted.error();
  if (history_ == nullptr) co_return json::object();
  HistoryDatabase::Work<json> work = [piece = *wanted](SqliteConnection& file) -> Result<json> {
    const auto lines = read_log(file, piece.container, piece.selection, piece.from);
    if (!lines) return lines.error();
    return json{{"frames", trust::to_base64(lines->frames)}, {"next", lines->next}};
  };
  co_return co_await history_->read(std::move(work));
}

}  // namespace dockherd::agent
