// Runs a program of this host that gets credentials in its environment, such as lego.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"

namespace dockherd::agent {

class RemovedFolder {
 public:
  explicit RemovedFolder(std::filesystem::path path) : path_(std::move(path)) {}
  ~RemovedFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  RemovedFolder(const RemovedFolder&) = delete;
  RemovedFolder& operator=(const RemovedFolder&) = delete;

 private:
  std::filesystem::path path_;
};

struct OutsideProgram {
  std::vector<std::string> words;
  std::map<std::string, std::string> variables;  ///< Besides HOME and PATH.
  std::string home;                              ///< A private folder.
  Duration timeout{};
  std::string input = {};
  std::string fatal_output = {};  ///< The program is ended as soon as it has written this.
};

struct ProgramOutcome {
  bool has_succeeded = false, has_timed_out = false;
  std::string output;  ///< With the names of variables in place of their values.
};

asio::awaitable<ProgramOutcome> run_outside_program(Clock& clock, OutsideProgram program);

}  // namespace dockherd::agent
