#include "cli/herd/interrupt.hpp"

namespace dockherd::cli {

namespace {

volatile std::sig_atomic_t came = 0;

void note_signal(int number) {
  came = number;
}

}  // namespace

InterruptWatch::InterruptWatch() {
  came = 0;
  struct sigaction noted{};
  noted.sa_handler = &note_signal;
  // The handler runs only once: a second Ctrl-C ends the program, whatever it does.
  noted.sa_flags = static_cast<int>(SA_RESETHAND);
  ::sigaction(SIGINT, &noted, &old_interrupt_);
  ::sigaction(SIGTERM, &noted, &old_terminate_);
}

InterruptWatch::~InterruptWatch() {
  ::sigaction(SIGINT, &old_interrupt_, nullptr);
  ::sigaction(SIGTERM, &old_terminate_, nullptr);
}

bool interrupted() {
  return came != 0;
}

void end_by_that_signal() {
  std::raise(came);
}

}  // namespace dockherd::cli
