#include "engine_api/swarm/service_logs.hpp"

#include <algorithm>
#include <map>
#include <memory>

#include "base/event_time.hpp"
#include "base/text.hpp"
#include "base/wakeup.hpp"
#include "docker_client/docker_status.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/archive_stream.hpp"
#include "engine_api/swarm/log_lines.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::size_t most_unsent_log_bytes = 256u << 10;
constexpr std::chrono::milliseconds new_tasks_look{250}, slow_client_look{10};

/// Shared by the request and the readers of the containers.
struct MergedLog {
  struct Source {
    std::shared_ptr<http::UpstreamCall> call = {};  ///< Null while it is not read.
    std::optional<std::int64_t> read_until = {};    ///< Nanoseconds since 1970.
    bool is_removed = false;
  };

  MergedLog(ApiContext& api, Query asked)
      : context(api), query(std::move(asked)), news(api.tasks.executor()) {}

  bool is_being_read() const {
    return std::ranges::any_of(sources,
                               [](const auto& each) { return each.second.call != nullptr; });
  }

  ApiContext& context;
  const Query query;
  Wakeup news;
  std::map<std::string, Source> sources;        ///< By container.
  std::map<std::string, std::string> failures;  ///< By host.
  std::vector<TaskLog> removed;  ///< Docker no longer has these. Their kept logs are sent instead.
  std::string unsent;
  bool is_over = false;
};

/// Ends the readers when the request ends, however it does.
class LogReaders {
 public:
  explicit LogReaders(MergedLog& log) : log_(log) {}
  LogReaders(const LogReaders&) = delete;
  LogReaders& operator=(const LogReaders&) = delete;
  ~LogReaders() {
    log_.is_over = true;
    for (const auto& [container, source] : log_.sources) {
      if (source.call != nullptr && source.call->connected()) source.call->connection()->close();
    }
  }

 private:
  MergedLog& log_;
};

std::string log_target(const MergedLog& log, const TaskLog& task) {
  const std::optional<std::int64_t> read_until = log.sources.at(task.container).read_until;
  Query query = log.query;
  std::erase_if(query, [&](const auto& field) {
    return field.first == "details" || (field.first == "timestamps" && !task.has_terminal) ||
           (read_until && (field.first == "since" || field.first == "tail"));
  });
  if (!task.has_terminal) query.emplace_back("timestamps", "1");
  if (read_until) query.emplace_back("since", event_time_text(moment_after(*read_until)));
  return "/containers/" + task.container + "/logs?" + format_query(query);
}

asio::awaitable<void> read_task_log(std::shared_ptr<MergedLog> log, HerdNode host, TaskLog task) {
  ApiContext& context = log->context;
  MergedLog::Source& source = log->sources.at(task.container);
  const std::shared_ptr<http::UpstreamCall> call = source.call;
  LogLines lines(query_flag(log->query, "details") ? task.details : "",
                 query_flag(log->query, "timestamps"));
  auto done = co_await begin_download(context, std::move(host), *call, log_target(*log, task));
  // The daemon answers 409 while it removes a container, and 404 afterwards.
  if (!done && done.error().code == errc::docker_refused &&
      (call->head().result_int() == 404 || call->head().result_int() == 409)) {
    if (!source.read_until) log->removed.push_back(std::move(task));
    source = {.is_removed = true};
    log->news.wake();
    co_return;
  }
  std::string arrived;
  if (done) call->decode_into(&arrived, limits::upstream_response_bytes);
  for (bool goes_on = done.has_value(); goes_on && !log->is_over;) {
    const std::string_view raw = co_await call->read_raw();
    goes_on = !raw.empty();
    log->unsent += task.has_terminal ? arrived : lines.take(arrived);
    arrived.clear();
    log->news.wake();
    while (log->unsent.size() > most_unsent_log_bytes && !log->is_over)
      co_await context.clock.sleep_for(slow_client_look);
  }
  if (done && !call->complete()) done = Error(errc::peer_lost, "the log stream was interrupted");
  if (!done) log->failures[task.host] = done.error().message;
  if (task.has_terminal) source.read_until = context.wall_nano();
  if (!lines.last_time().empty())
    source.read_until = std::chrono::nanoseconds(
                            docker_client::parse_docker_time(lines.last_time()).time_since_epoch())
                            .count();
  source.call = nullptr;
  log->news.wake();
}

/// Reads the containers that are new, and those that run again.
void read_new_tasks(const std::shared_ptr<MergedLog>& log, const std::vector<TaskLog>& tasks) {
  ApiContext& context = log->context;
  const std::vector<HerdNode> hosts = context.herd.nodes();
  for (const TaskLog& task : tasks) {
    const auto known = log->sources.find(task.container);
    if (known != log->sources.end() &&
        (known->second.call != nullptr || known->second.is_removed || !task.runs))
      continue;
    const auto host =
        std::ranges::find(hosts, task.host, [](const HerdNode& each) { return each.view.name; });
    if (host == hosts.end()) {
      log->failures[task.host] = "it is away";
      continue;
    }
    log->sources[task.container].call =
        std::make_shared<http::UpstreamCall>(context.upstreams, upstream_of(context, *host));
    context.tasks.spawn("task log", read_task_log(log, *host, task));
  }
}

/// Returns whether the client still listens.
asio::awaitable<bool> send_kept_log(MergedLog& log, http_api::Exchange& exchange, TaskLog task,
                                    bool is_raw) {
  LogLines lines(query_flag(log.query, "details") && !is_raw ? task.details : "",
                 query_flag(log.query, "timestamps"));
  for (std::int64_t from = 0;;) {
    const auto part = co_await log.context.swarm->read_kept_log(task, log.query, from);
    if (!part) {
      log.failures[task.host] = part.error().message;
      co_return true;
    }
    std::string piece = lines.take(part->frames);
    if (is_raw) piece = without_frames(piece);
    bool is_open = !exchange.client_is_gone() && !exchange.stopping();
    if (is_open && !piece.empty()) is_open = co_await exchange.write(piece);
    if (!is_open || part->next <= from) co_return is_open;
    from = part->next;
  }
}

/// Swarm mode ends a log in the same way, and the docker command then fails.
std::string incomplete_log_frame(const MergedLog& log) {
  std::vector<std::string> reasons;
  reasons.reserve(log.failures.size());
  for (const auto& [host, why] : log.failures)
    reasons.push_back(std::string(host).append(": ").append(why));
  return output_frame(docker_client::Output::daemon,
                      "incomplete log stream: " + join(reasons, "; ") + "\n");
}

}  // namespace

asio::awaitable<void> serve_service_logs(ApiContext& context, ApiRequest& request,
                                         SwarmRequest asked) {
  http_api::Exchange& exchange = request.exchange;
  if (!query_flag(asked.query, "stdout") && !query_flag(asked.query, "stderr"))
    co_return co_await answer_error(context, exchange, 400,
                                    "Bad parameters: you must choose at least one stream");
  std::vector<TaskLog> kept = co_await context.swarm->kept_logs_for(asked);
  auto tasks = context.swarm->logs_for(asked);
  const bool is_only_kept = !kept.empty() && (!tasks || query_value(asked.query, "container"));
  if (is_only_kept) tasks = std::vector<TaskLog>();
  if (!tasks) co_return co_await answer_error(context, exchange, tasks.error());
  // A task's log is saved a moment before its container is removed.
  std::erase_if(kept, [&tasks](const TaskLog& each) {
    return std::ranges::contains(*tasks, each.container, &TaskLog::container);
  });
  const bool follows = query_flag(asked.query, "follow") && !is_only_kept;
  const bool is_raw = std::ranges::any_of(is_only_kept ? kept : *tasks, &TaskLog::has_terminal);
  const std::string type = is_raw || !request.speaks({1, 42}) ? "raw" : "multiplexed";
  http::HeaderList headers =
      own_headers(context.herd, "application/vnd.docker." + type + "-stream");
  bool is_open = co_await exchange.begin(200, std::move(headers));

  const auto log = std::make_shared<MergedLog>(context, asked.query);
  const LogReaders readers(*log);
  for (const TaskLog& task : kept) {
    if (is_open) is_open = co_await send_kept_log(*log, exchange, task, is_raw);
  }
  read_new_tasks(log, *tasks);
  TimePoint looked = context.clock.now();
  while (is_open && !exchange.client_is_gone() && !exchange.stopping()) {
    if (follows && tasks && context.clock.now() - looked >= new_tasks_look) {
      looked = context.clock.now();
      tasks = context.swarm->logs_for(asked);
      if (tasks) read_new_tasks(log, *tasks);
    }
    if (const std::string piece = std::exchange(log->unsent, ""); !piece.empty()) {
      is_open = co_await exchange.write(piece);
    } else if (!log->removed.empty()) {
      TaskLog task = std::move(log->removed.back());
      log->removed.pop_back();
      is_open = co_await send_kept_log(*log, exchange, std::move(task), is_raw);
    } else if (log->is_being_read() || (follows && tasks)) {
      co_await log->news.wait(context.clock, new_tasks_look);
    } else {
      const std::string last =
          follows || is_raw || log->failures.empty() ? "" : incomplete_log_frame(*log);
      if (!last.empty()) co_await exchange.write(last);
      co_await exchange.end();
      co_return;
    }
  }
  exchange.break_off();
}

}  // namespace dockherd::engine_api
