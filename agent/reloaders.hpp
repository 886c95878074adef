// The files that are read again at SIGHUP. Must not know what is in them.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/log.hpp"

namespace dockherd::agent {

/// A list of files that can be read again while the agent runs.
/// Owner: the agent, and what the functions use outlives it.
class Reloaders {
 public:
  explicit Reloaders(Logger log) : log_(std::move(log)) {}

  /// When `reload` fails, it must keep the old content in use.
  void add(std::string what, std::function<Result<void>()> reload);
  /// Runs all of them, even if some fail, and logs the result of each.
  void run();

 private:
  struct Reloader {
    std::string what;
    std::function<Result<void>()> reload;
  };

  Logger log_;
  std::vector<Reloader> reloaders_;
};

}  // namespace dockherd::agent
