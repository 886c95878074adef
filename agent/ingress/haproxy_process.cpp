#include "agent/ingress/haproxy_process.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "base/child_process.hpp"
#include "base/system_programs.hpp"
#include "base/text_file.hpp"
#include "base/with_deadline.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds longest_start{15};
constexpr std::chrono::seconds longest_command{5};
constexpr std::chrono::seconds hang_check_interval{5};
constexpr int missed_checks_when_hung = 3;
constexpr std::chrono::milliseconds haproxy_start_look{5};
constexpr std::size_t longest_line = 8u << 10;  // HAProxy takes twice as much.
constexpr std::size_t longest_haproxy_complaint = 400;
constexpr std::size_t longest_haproxy_answer = 64u << 20;
/// Beyond so many replaced processes, the oldest is ended with its connections.
constexpr std::size_t most_former_processes = 32;
/// HAProxy sizes its tables by the hard limit, which can be a billion.
constexpr rlim_t most_descriptors = 65'536;
constexpr std::size_t most_log_bytes = 64u << 10;

/// HAProxy keeps only a few of our large buffers. By default glibc would return the others to the
/// kernel after each burst of requests, and fault them in again for the next.
std::vector<std::string> haproxy_environment() {
  std::vector<std::string> variables{"MALLOC_TRIM_THRESHOLD_=8388608"};
  for (char** each = environ; *each != nullptr; ++each) variables.emplace_back(*each);
  return variables;
}

}  // namespace

bool HaproxyProcess::is_installed() {
  return !find_program("haproxy").empty();
}

void HaproxyProcess::reap() {
  const auto has_ended = [](pid_t process) {
    return process != 0 && ::waitpid(process, nullptr, WNOHANG) != 0;
  };
  std::erase_if(former_, has_ended);
  if (has_ended(process_)) process_ = 0;
}

bool HaproxyProcess::runs() {
  reap();
  return process_ != 0;
}

/// The kernel ends it when this process dies: else the next one would find its ports taken.
Result<pid_t> HaproxyProcess::spawn(bool takes_over) {
  std::vector<std::string> command{find_program("haproxy"), "-db", "-f", file(".cfg")};
  if (command.front().empty()) return Error(errc::not_found, "haproxy is not installed");
  if (takes_over) {
    command.insert(command.end(), {"-x", file(".sock"), "-sf", std::to_string(process_)});
  }
  const pid_t child = start_child({.words = std::move(command),
                                   .log = file(".log"),
                                   .environment = haproxy_environment(),
                                   .keeps_standard_output = true,  // For the access log.
                                   .signal_at_our_end = SIGTERM,
                                   .most_descriptors = most_descriptors});
  if (child < 0) return Error(errc::internal, std::string("fork: ") + std::strerror(errno));
  return child;
}

asio::awaitable<Result<void>> HaproxyProcess::start(std::string config) {
  if (!trust::replace_file(file(".cfg"), config)) {
    co_return Error(errc::internal, file(".cfg") + ": " + std::strerror(errno));
  }
  // Only a process that answers can give its sockets to a new one.
  for (next_check_ = {}; runs();) {
    co_await end_if_hung();
    if (missed_checks_ == 0) break;
    co_await clock_.sleep_until(next_check_);
  }
  const bool takes_over = runs();
  const auto child = spawn(takes_over);
  if (!child) co_return child.error();
  const std::string own = "Pid: " + std::to_string(*child) + "\n";
  const TimePoint deadline = clock_.now() + longest_start;
  bool has_ended = false;
  while (clock_.now() < deadline) {
    co_await clock_.sleep_for(haproxy_start_look);
    has_ended = ::waitpid(*child, nullptr, WNOHANG) != 0;
    if (has_ended) break;
    const auto told = co_await ask("show info");
    if (!told || told->find(own) == told->npos) continue;
    if (process_ != 0) former_.push_back(process_);
    if (former_.size() > most_former_processes) ::kill(former_.front(), SIGTERM);
    process_ = *child;
    co_return Result<void>();
  }
  if (!has_ended) {
    ::kill(*child, SIGKILL);
    ::waitpid(*child, nullptr, 0);
  }
  const auto log = read_text_file(file(".log"), most_log_bytes);
  std::string said = log ? *log : "";
  std::replace(said.begin(), said.end(), '\n', ' ');
  if (said.size() > longest_haproxy_complaint)
    said.erase(0, said.size() - longest_haproxy_complaint);
  co_return Error(errc::declined, "haproxy does not start: " + said);
}

asio::awaitable<Result<std::string>> HaproxyProcess::exchange(std::string line) {
  const auto executor = co_await asio::this_coro::executor;
  asio::local::stream_protocol::socket socket(executor);
  boost::system::error_code failure;
  const asio::local::stream_protocol::endpoint endpoint(file(".sock"));
  std::string answer;
  co_await socket.async_connect(endpoint, asio::redirect_error(asio::use_awaitable, failure));
  line += "\n";
  if (!failure) {
    co_await asio::async_write(socket, asio::buffer(line),
                               asio::redirect_error(asio::use_awaitable, failure));
  }
  if (!failure) {
    co_await asio::async_read(socket, asio::dynamic_buffer(answer, longest_haproxy_answer),
                              asio::redirect_error(asio::use_awaitable, failure));
  }
  if (failure != asio::error::eof) {
    co_return Error(errc::declined, "haproxy does not answer: " + failure.message());
  }
  co_return answer;
}

asio::awaitable<Result<std::string>> HaproxyProcess::tell(std::vector<std::string> commands) {
  std::error_code ignored;
  std::filesystem::resize_file(file(".log"), 0,
                               ignored);  // It notes each change of a server there.
  std::string answers, line;
  for (std::size_t i = 0; i < commands.size(); ++i) {
    line += (line.empty() ? "" : ";") + commands[i];
    const bool is_last = i + 1 == commands.size();
    if (!is_last && line.size() + commands[i + 1].size() < longest_line) continue;
    // HAProxy 2.4 and 2.5 add and delete servers only in that mode.
    const auto answer = co_await ask("experimental-mode on;" + line);
    line.clear();
    if (!answer) co_return answer;
    answers += *answer;
  }
  co_return answers;
}

asio::awaitable<Result<std::string>> HaproxyProcess::ask(std::string command) {
  const TimePoint deadline = clock_.now() + longest_command;
  auto answer = co_await with_deadline(clock_, exchange(std::move(command)), deadline);
  if (!answer) co_return Error(errc::timeout, "haproxy does not answer");
  co_return *std::move(answer);
}

std::vector<pid_t> HaproxyProcess::processes() const {
  std::vector<pid_t> all{process_};
  all.insert(all.end(), former_.begin(), former_.end());
  return all;
}

void HaproxyProcess::adopt(const std::vector<pid_t>& processes) {
  if (processes.empty() || std::ranges::min(processes) < 0) return;
  process_ = processes.front();
  former_.assign(processes.begin() + 1, processes.end());
  reap();  // Also forgets those that are no children, after a crash.
}

asio::awaitable<bool> HaproxyProcess::end_if_hung() {
  if (clock_.now() < next_check_ || !runs()) co_return false;
  next_check_ = clock_.now() + hang_check_interval;
  const auto answer = co_await ask("show cli level");
  missed_checks_ = answer ? 0 : missed_checks_ + 1;
  if (missed_checks_ < missed_checks_when_hung) co_return false;
  missed_checks_ = 0;
  end();
  co_return true;
}

void HaproxyProcess::end() {
  reap();
  if (process_ != 0) former_.push_back(std::exchange(process_, 0));
  for (const pid_t process : former_) {
    ::kill(process, SIGKILL);
    ::waitpid(process, nullptr, 0);
  }
  former_.clear();
}

}  // namespace dockherd::agent
