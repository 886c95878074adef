// Asks the programs that the agent runs for their versions, and asks again when a file changes.
#pragma once

#include <filesystem>

#include "agent/controllers/control_loop.hpp"
#include "agent/problems/program_problems.hpp"

namespace dockherd::agent {

class ProgramWatcher {
 public:
  /// It does nothing in the simulation, which has no machine.
  ProgramWatcher(Herd& herd, ControlLoop& loop, bool has_machine);

  std::vector<Problem> problems() const;

 private:
  struct Checked {
    std::string path;
    std::filesystem::file_time_type modified;
    std::optional<Problem> problem;
  };

  asio::awaitable<Result<void>> check(RequiredProgram program, Checked file);
  bool is_used(std::string_view name) const;

  Herd& herd_;
  std::map<std::string, Checked> checked_;
};

}  // namespace dockherd::agent
