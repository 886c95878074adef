// Makes Ctrl-C end the waiting and not the program.
#pragma once

#include <csignal>

namespace dockherd::cli {

/// While it lives SIGINT and SIGTERM do not end the program but are remembered. One at a time.
class InterruptWatch {
 public:
  InterruptWatch();
  ~InterruptWatch();
  InterruptWatch(const InterruptWatch&) = delete;
  InterruptWatch& operator=(const InterruptWatch&) = delete;

 private:
  struct sigaction old_interrupt_{};
  struct sigaction old_terminate_{};
};

/// Whether one of these signals has arrived since the last watch began.
bool interrupted();

/// After interrupted(): a shell stops its script only if a program was ended by the signal itself.
/// Returns in a container's first process, which ignores it.
void end_by_that_signal();

}  // namespace dockherd::cli
