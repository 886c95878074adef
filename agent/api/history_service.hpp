// The actions list-logs, list-usage and list-timeline, and what agents ask each other for them.
#pragma once

#include "agent/actions/actions.hpp"
#include "agent/history/kept_logs.hpp"
#include "agent/history/timeline.hpp"

namespace dockherd::agent {

class HistoryService {
 public:
  /// `history` may be null.
  HistoryService(Herd& herd, KeptLogs& logs, Timeline& timeline, HistoryDatabase* history)
      : herd_(herd), logs_(logs), timeline_(timeline), history_(history) {}

  static bool serves(const WorkloadAction& action);
  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

 private:
  asio::awaitable<Result<json>> list_kept_logs(json fields, trust::Principal caller);
  asio::awaitable<Result<json>> list_usage(json fields, trust::Principal caller);
  asio::awaitable<Result<json>> list_timeline(json fields, trust::Principal caller);
  asio::awaitable<Result<json>> answer_usage(json query);

  Herd& herd_;
  KeptLogs& logs_;
  Timeline& timeline_;
  HistoryDatabase* history_;
};

}  // namespace dockherd::agent
