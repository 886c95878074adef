// Finds and reads the logs that any host has kept, and answers other agents about this host's.
#pragma once

#include "agent/history/history_database.hpp"
#include "agent/history/log_table.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

inline constexpr const char* list_logs_step = "history-list-logs";
inline constexpr const char* read_log_step = "history-read-log";

/// Reads the query of a request for a log. Pure.
LogSelection log_selection_in(const engine_api::Query& query);

/// Keeps the last `count` logs of each slot. `logs` has the oldest first. Pure.
void keep_last_of_each_slot(std::vector<model::KeptLog>& logs, std::size_t count);

class KeptLogs {
 public:
  /// `history` may be null.
  KeptLogs(Herd& herd, HistoryDatabase* history) : herd_(herd), history_(history) {}

  struct Found {
    std::vector<model::KeptLog> logs;  ///< The oldest first.
    std::vector<std::string> missing;  ///< The hosts that have not answered.
  };
  /// An operator finds only their own.
  asio::awaitable<Found> find(KeptLogFilter filter, trust::Principal caller);
  /// A task that find() has returned recently; else null. The docker command inspects each task
  /// whose lines it gets.
  const model::KeptLog* found_before(const std::string& task) const;
  asio::awaitable<Result<engine_api::KeptLines>> read(std::string host, std::string container,
                                                      LogSelection selection, std::int64_t from);

  /// For the two steps.
  asio::awaitable<Result<json>> answer_list(json filter);
  asio::awaitable<Result<json>> answer_read(json request);

 private:
  void remember(const model::KeptLog& log);

  Herd& herd_;
  HistoryDatabase* history_;
  std::map<std::string, model::KeptLog> recent_, older_;  // By task.
};

}  // namespace dockherd::agent
