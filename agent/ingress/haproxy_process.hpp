// Runs HAProxy as a child of this process, and talks to it. Must not know what it is for.
#pragma once

#include <sys/types.h>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/task_group.hpp"

namespace dockherd::agent {

/// Its files are in `directory`, named after `name`. The configuration has a stats socket there.
class HaproxyProcess {
 public:
  HaproxyProcess(Clock& clock, std::string directory, std::string name)
      : clock_(clock), directory_(std::move(directory)), name_(std::move(name)) {}
  ~HaproxyProcess() { end(); }
  HaproxyProcess(const HaproxyProcess&) = delete;
  HaproxyProcess& operator=(const HaproxyProcess&) = delete;

  static bool is_installed();
  bool runs();

  /// Returns when it serves. An older process gives its sockets to the new one, and ends when its
  /// connections have. Fails with not_found when HAProxy is not installed.
  asio::awaitable<Result<void>> start(std::string config);

  /// Has it carry out commands, and returns what it says.
  asio::awaitable<Result<std::string>> tell(std::vector<std::string> commands);

  /// The same for one command, which may have a payload.
  asio::awaitable<Result<std::string>> ask(std::string command);

  void end();
  /// To be called regularly. A process that hangs would keep its ports, and answer nobody.
  asio::awaitable<bool> end_if_hung();

  /// The one that serves (0: none), and then those that have connections left.
  std::vector<pid_t> processes() const;
  /// They stay this process's children when it replaces its program.
  void adopt(const std::vector<pid_t>& processes);

 private:
  std::string file(const char* ending) const { return directory_ + "/" + name_ + ending; }
  Result<pid_t> spawn(bool takes_over);
  void reap();
  asio::awaitable<Result<std::string>> exchange(std::string line);

  Clock& clock_;
  std::string directory_;
  std::string name_;
  pid_t process_ = 0;          // 0: none.
  std::vector<pid_t> former_;  // Have connections left.
  TimePoint next_check_{};
  int missed_checks_ = 0;  // In a row.
};

}  // namespace dockherd::agent
