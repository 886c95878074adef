#include "agent/history/log_keeper.hpp"

#include "agent/history/log_table.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/event_time.hpp"
#include "base/project_labels.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"
#include "base/with_deadline.hpp"
#include "engine_api/images/archive_stream.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t logs_read_at_once = 4, max_waiting_logs = 1'000;
/// A log must not hold up a deploy for longer. The first is for its last few lines.
constexpr std::chrono::seconds log_saving_timeout{10}, long_log_timeout{5};
constexpr std::size_t sampled_lines = 200, max_kept_lines = 30'000;
constexpr std::chrono::minutes log_trimming_interval{10};

}  // namespace

std::optional<model::KeptLog> describe_task(const docker_client::ContainerSummary& container) {
  const auto label = [&container](const std::string& name) {
    const auto found = container.labels.find(name);
    return found == container.labels.end() ? std::string() : found->second;
  };
  if (label(service_task_label).empty()) return std::nullopt;
  model::KeptLog log;
  log.container = container.id;
  log.task = label(swarm_task_label);
  log.name = label("com.docker.swarm.task.name");
  log.service = label(swarm_service_label);
  log.service_id = label("com.docker.swarm.service.id");
  log.project = label(stack_label);
  log.owner = label(std::string(trust::owner_label));
  if (!log.project.empty() && log.service.starts_with(log.project + "_"))
    log.key = log.service.substr(log.project.size() + 1);
  if (const std::string key = label(compose_service_label); !key.empty()) log.key = key;
  if (const auto parts = split_at(log.name, "."); parts.size() >= 3)
    log.slot = std::max<std::int64_t>(digits_of(parts[parts.size() - 2]), 0);
  return log;
}

LogKeeper::LogKeeper(Herd& herd, const Daemons& daemons, const ServiceBook& services,
                     ControlLoop& loop, HistoryDatabase* history)
    : herd_(herd),
      daemons_(daemons),
      services_(services),
      history_(history),
      readers_(herd.tasks.executor(), logs_read_at_once, max_waiting_logs) {
  if (history == nullptr) return;
  daemons.api().log_keeper = std::bind_front(&LogKeeper::keep, this);
  herd.events.container_listed.connect([this](const docker_client::ContainerSummary& listed) {
    if (tasks_.contains(listed.id)) return;
    if (auto log = describe_task(listed)) tasks_[listed.id] = *std::move(log);
  });
  herd.events.container_removed.connect([this](const std::string& id) { tasks_.erase(id); });
  loop.add_for_host("old logs", log_trimming_interval,
                    [this] { herd_.tasks.spawn("old logs", trim()); });
}

asio::awaitable<void> LogKeeper::keep(std::string container) {
  const auto task = tasks_.find(container);
  if (task == tasks_.end()) co_return;
  model::KeptLog log = task->second;
  log.host = herd_.settings.hostname;
  // The client of `dockherd run` has had the output.
  const ServiceBook::Entry* const entry = services_.find(log.service);
  if (entry != nullptr && entry->service->spec.settings.is_one_off) co_return;
  const auto turn = co_await readers_.acquire(herd_.clock.now() + log_saving_timeout);
  if (turn) co_await save_new_lines(log);
  if (!turn) herd_.log->warn("a task's log was not saved in time name={}", loggable(log.name));
}

/// A log driver that cannot be read gives no lines.
asio::awaitable<void> LogKeeper::download(std::string target, LogTail& tail) {
  engine_api::ApiContext& api = daemons_.api();
  const engine_api::HerdNode self = api.herd.self();
  http::UpstreamCall call(api.upstreams, engine_api::upstream_of(api, self));
  if (auto begun = co_await engine_api::begin_download(api, self, call, std::move(target)); !begun)
    co_return;
  std::string arrived;
  call.decode_into(&arrived, limits::upstream_response_bytes);
  for (bool goes_on = true; goes_on; arrived.clear()) {
    const std::string_view raw = co_await call.read_raw();
    goes_on = !raw.empty();
    tail.take(arrived);
  }
}

/// The last few lines show whether there are more, and how many of them will fit.
asio::awaitable<std::deque<LogPiece>> LogKeeper::read_end(std::string target, model::KeptLog& log) {
  LogTail sample;
  const bool is_read =
      co_await with_deadline(herd_.clock, download(target + std::to_string(sampled_lines), sample),
                             herd_.clock.now() + log_saving_timeout);
  if (!is_read) herd_.log->warn("a task's log was not saved in time name={}", loggable(log.name));
  log.has_terminal = sample.has_terminal();
  std::deque<LogPiece> pieces = sample.finish();
  std::size_t lines = 0, bytes = 0;
  for (const LogPiece& piece : pieces) {
    lines += static_cast<std::size_t>(piece.lines);
    bytes += piece.frames.size();
  }
  if (lines < sampled_lines) co_return pieces;
  const std::size_t fitting = std::min(LogTail::max_bytes / (bytes / lines), max_kept_lines);
  LogTail tail;
  const bool is_whole =
      co_await with_deadline(herd_.clock, download(target + std::to_string(fitting), tail),
                             herd_.clock.now() + long_log_timeout);
  if (std::deque<LogPiece> more = tail.finish(); is_whole && !more.empty()) co_return more;
  herd_.log->warn("only the end of a task's log was saved in time name={}", loggable(log.name));
  co_return pieces;
}

asio::awaitable<void> LogKeeper::save_new_lines(model::KeptLog log) {
  HistoryDatabase::Work<std::int64_t> find_end = [id = log.container](SqliteConnection& file) {
    return last_kept_line(file, id);
  };
  const auto kept_until = co_await history_->read(std::move(find_end));
  if (!kept_until) co_return;
  std::string target = "/containers/" + log.container + "/logs?stdout=1&stderr=1&timestamps=1";
  if (*kept_until > 0) target += "&since=" + event_time_text(moment_after(*kept_until));
  std::deque<LogPiece> pieces = co_await read_end(target + "&tail=", log);
  if (pieces.empty()) co_return;
  HistoryDatabase::Work<void> save = [log, pieces = std::move(pieces),
                                      now = wall_seconds(herd_)](SqliteConnection& file) {
    const auto appended = append_log(file, log, pieces);
    return appended ? trim_logs(file, now) : appended;
  };
  co_await history_->write(std::move(save));
}

asio::awaitable<void> LogKeeper::trim() {
  HistoryDatabase::Work<void> work = [now = wall_seconds(herd_)](SqliteConnection& file) {
    return trim_logs(file, now);
  };
  co_await history_->write(std::move(work));
}

}  // namespace dockherd::agent
