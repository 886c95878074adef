#include "cli/streams/log_stream.hpp"

#include <utility>

#include "base/event_time.hpp"
#include "base/swarm_paths.hpp"

namespace dockherd::cli {

namespace {

/// How long a follower tries to reconnect to a container. The herd may need this long to notice
/// that a host is lost, and a restarted agent to know its containers again.
constexpr std::chrono::seconds gives_up_after{30};
constexpr std::chrono::seconds tries_every{1};

/// Whether a broken stream may come back: the connection ended, or the container's host is away.
bool may_return(const Result<HerdReply>& reply) {
  return !reply || reply->status == 502 || reply->status == 503 || reply->status == 504;
}

}  // namespace

LogStream::LogStream(HerdClient& herd, const ChosenContainer& container, const LogQuery& query)
    : herd_(herd), container_(container), query_(query), entries_(!container.has_terminal) {
  begin();
}

std::string LogStream::target() const {
  std::string target =
      container_.removed_task.empty()
          ? "/containers/" + container_.id + "/logs?"
          : "/tasks/" + container_.removed_task + "/logs?container=" + container_.id + "&";
  target += "stdout=1&stderr=1&timestamps=1";
  if (query_.follow) target += "&follow=1";
  if (query_.since_nano) target += "&since=" + event_time_text(*query_.since_nano);
  return target + "&tail=" + query_.tail;
}

void LogStream::begin() {
  HerdRequest request;
  request.target = target();
  if (!container_.removed_task.empty())
    request.headers.push_back(std::string(services_header) + ": 1");
  transfer_ = herd_.begin(std::move(request), [this](std::string_view piece) {
    broken_since_.reset();
    keep(entries_.take(piece));
  });
}

/// After a reconnect, the log continues after the last entry that has arrived.
void LogStream::keep(std::vector<LogEntry> entries) {
  for (LogEntry& entry : entries) {
    if (entry.nano > 0) {
      query_.since_nano = moment_after(entry.nano);
      query_.tail = "all";
    }
    arrived_.push_back(std::move(entry));
  }
}

void LogStream::check(const Result<HerdReply>& reply) {
  if (reply && reply->status < 400) {
    keep(entries_.end());
    ended_ = true;
    return;
  }
  const auto now = Clock::now();
  if (!broken_since_) broken_since_ = now;
  if (query_.follow && may_return(reply) && now - *broken_since_ < gives_up_after) {
    entries_ = LogEntries(!container_.has_terminal);
    begins_again_ = now + tries_every;
    return;
  }
  error_ = reply ? refusal_of(*reply) : reply.error();
  ended_ = true;
}

std::vector<LogEntry> LogStream::step() {
  if (transfer_ && transfer_->ended()) {
    const auto reply = transfer_->take();
    transfer_.reset();
    check(reply);
  }
  if (!transfer_ && !ended_ && Clock::now() >= begins_again_) begin();
  return std::exchange(arrived_, {});
}

}  // namespace dockherd::cli
