#include "cli/streams/console.hpp"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "base/json_path.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/streams/container_output.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

/// How soon a new size of the window is seen.
constexpr std::chrono::milliseconds longest_wait{250};
/// The pause between attempts to set the size. They fail for some milliseconds, until a program
/// that has just started has its terminal.
constexpr std::chrono::milliseconds size_pause{20};
constexpr int most_refused_sizes = 50;

}  // namespace

Result<int> Console::run(const std::string& container) {
  const auto exec = id_of_exec(herd_.call(make_exec_request(container, order_)));
  if (!exec) return exec.error();
  exec_ = *exec;
  resized_ = "/exec/" + docker_client::url_encode(exec_);
  const auto opened =
      connection_.open(herd_.target(), herd_.address(), start_exec_request(exec_, order_));
  if (!opened) return opened.error();
  if (auto passed = pass_all(); !passed) return passed.error();
  return exit_code();
}

Result<int> Console::start(const std::string& container) {
  resized_ = "/containers/" + container;
  const HerdRequest attach{"POST", resized_ + "/attach?stream=1&stdin=1&stdout=1&stderr=1", "", {}};
  if (auto opened = connection_.open(herd_.target(), herd_.address(), attach); !opened)
    return opened.error();
  if (auto started = call_api(herd_, "POST", resized_ + "/start"); !started) return started.error();
  if (auto passed = pass_all(); !passed) return passed.error();
  const auto ended = call_api(herd_, "POST", resized_ + "/wait");
  if (!ended) return ended.error();
  if (!member_at(*ended, {"StatusCode"}).is_number()) return cut_output();
  return member_at(*ended, {"StatusCode"}).get<int>();
}

Result<void> Console::pass_all() {
  std::optional<RawTerminal> raw;
  if (order_.terminal && order_.input) raw.emplace();
  pass();
  if (interrupted()) return Error(errc::canceled, "interrupted");
  if (frames_.was_cut() || terminal_.was_cut()) return cut_output();
  return {};
}

void Console::pass() {
  for (;;) {
    const std::string_view arrived = connection_.receive();
    const bool quiet = arrived.empty();
    show(arrived);
    if (connection_.ended() || interrupted()) return;
    if (order_.terminal) follow_window();
    // Input is also read while the program writes all the time.
    if (wait(quiet)) take_input();
    send_input();
  }
}

void Console::show(std::string_view arrived) {
  if (arrived.empty()) return;
  if (order_.terminal) {
    pass_on(docker_client::Output::output, terminal_.take(arrived));
    return;
  }
  while (const auto piece = frames_.next(arrived)) pass_on(piece->of, piece->bytes);
}

void Console::follow_window() {
  const auto size = window_size();
  if (!size || size == told_size_ || Clock::now() < tells_size_at_) return;
  const auto reply = herd_.call(resize_request(resized_, size->rows, size->columns));
  if ((reply && reply->status < 400) || ++refused_sizes_ > most_refused_sizes) {
    told_size_ = size;
    refused_sizes_ = 0;
  }
  tells_size_at_ = Clock::now() + size_pause;
}

bool Console::wait(bool quiet) const {
  const bool reads = order_.input && !input_ended_ && unsent_.empty();
  const bool writes = !unsent_.empty();
  std::array<pollfd, 2> waited{{
      {connection_.descriptor(), static_cast<short>(writes ? POLLIN | POLLOUT : POLLIN), 0},
      {reads ? STDIN_FILENO : -1, POLLIN, 0},
  }};
  const auto pause = refused_sizes_ > 0 ? size_pause : longest_wait;
  const auto limit = static_cast<int>(quiet ? pause.count() : 0);
  const int ready = ::poll(waited.data(), waited.size(), limit);
  return ready > 0 && waited[1].revents != 0;
}

void Console::take_input() {
  std::array<char, 32 << 10> bytes;
  const ssize_t taken = ::read(STDIN_FILENO, bytes.data(), bytes.size());
  if (taken > 0) {
    unsent_.assign(bytes.data(), static_cast<std::size_t>(taken));
  } else if (taken == 0 || errno != EINTR) {
    input_ended_ = true;
  }
}

void Console::send_input() {
  if (!unsent_.empty()) unsent_.erase(0, connection_.send(unsent_));
  if (!connection_.takes_input()) {
    unsent_.clear();
    input_ended_ = true;
    end_told_ = true;
  }
  if (!input_ended_ || !unsent_.empty() || end_told_) return;
  connection_.end_sending();
  end_told_ = true;
}

Result<int> Console::exit_code() {
  ExecEnd end(Clock::now());
  for (;;) {
    const auto reply = herd_.call(inspect_exec_request(exec_));
    if (const auto outcome = end.check(reply, Clock::now())) return *outcome;
    herd_.pause(size_pause);
  }
}

}  // namespace dockherd::cli
