// Puts the terminal into raw mode, so that a program elsewhere gets every key.
#pragma once

#include <optional>

namespace dockherd::cli {

/// While it lives, keys arrive as they are typed, and the terminal does not echo them.
/// Afterwards the terminal is restored, also when a signal ends this program. One at a time.
class RawTerminal {
 public:
  RawTerminal();
  ~RawTerminal();
  RawTerminal(const RawTerminal&) = delete;
  RawTerminal& operator=(const RawTerminal&) = delete;
};

struct WindowSize {
  int rows = 0;
  int columns = 0;

  bool operator==(const WindowSize&) const = default;
};

/// The size of the terminal that this program writes to; nothing when it has none.
std::optional<WindowSize> window_size();

bool input_is_terminal();

}  // namespace dockherd::cli
