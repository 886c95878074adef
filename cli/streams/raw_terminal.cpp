#include "cli/streams/raw_terminal.hpp"

#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <csignal>
#include <iterator>

namespace dockherd::cli {

namespace {

constexpr int ending_signals[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE};

/// Global, because a signal handler has no data of its own.
termios terminal_before;
struct sigaction actions_before[std::size(ending_signals)];

/// tcsetattr, signal and raise may be called by a handler (signal-safety(7)).
void restore_and_end(int number) {
  ::tcsetattr(STDIN_FILENO, TCSANOW, &terminal_before);
  std::signal(number, SIG_DFL);
  std::raise(number);
}

}  // namespace

RawTerminal::RawTerminal() {
  ::tcgetattr(STDIN_FILENO, &terminal_before);
  struct sigaction restoring{};
  restoring.sa_handler = &restore_and_end;
  for (std::size_t i = 0; i < std::size(ending_signals); ++i) {
    ::sigaction(ending_signals[i], &restoring, &actions_before[i]);
  }
  termios raw = terminal_before;
  ::cfmakeraw(&raw);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &raw);
}

RawTerminal::~RawTerminal() {
  ::tcsetattr(STDIN_FILENO, TCSANOW, &terminal_before);
  for (std::size_t i = 0; i < std::size(ending_signals); ++i) {
    ::sigaction(ending_signals[i], &actions_before[i], nullptr);
  }
}

std::optional<WindowSize> window_size() {
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0) return std::nullopt;
  return WindowSize{size.ws_row, size.ws_col};
}

bool input_is_terminal() {
  return ::isatty(STDIN_FILENO) == 1;
}

}  // namespace dockherd::cli
