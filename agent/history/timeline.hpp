// The herd's timeline. Each event goes to all hosts, so it outlives the host where it happened.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/history/change_text.hpp"
#include "agent/history/event_table.hpp"
#include "agent/history/history_database.hpp"
#include "http_api/caller.hpp"

namespace dockherd::agent {

inline constexpr const char* list_events_step = "history-list-events";

class Timeline {
 public:
  /// Records nothing without a `history`.
  Timeline(Herd& herd, Store& store, const ServiceBook& services, ControlLoop& loop,
           HistoryDatabase* history);

  void note_change(const http_api::Caller& caller, const http_api::AuditEntry& entry);
  /// The newest first. It also asks a few other hosts, as this one may have been away.
  asio::awaitable<std::vector<model::TimelineEvent>> list(TimelineQuery query);
  /// For the step.
  asio::awaitable<Result<json>> answer_list(json query);

 private:
  void add(model::TimelineEvent event);
  void resolve_names(UserChange& change, model::TimelineEvent& event) const;
  Result<void> take(const std::string& notice);
  std::optional<Duration> flush();
  asio::awaitable<Result<void>> save(std::vector<model::TimelineEvent> events);

  Herd& herd_;
  Store& store_;
  const ServiceBook& services_;
  ControlLoop& loop_;
  HistoryDatabase* history_;
  ControlLoop::Controller& controller_;
  std::vector<model::TimelineEvent> unsent_, unsaved_;
  TimePoint next_flush_{};
};

}  // namespace dockherd::agent
