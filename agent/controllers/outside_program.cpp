#include "agent/controllers/outside_program.hpp"

#include <fstream>

#include "base/child_process.hpp"
#include "base/limits.hpp"
#include "base/text_file.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds program_poll_interval{50};

ChildCommand child_command_for(OutsideProgram program) {
  program.variables.emplace("HOME", program.home);
  program.variables.emplace("PATH", "/usr/local/bin:/usr/bin:/bin");
  std::vector<std::string> environment;
  for (const auto& [name, value] : program.variables)
    environment.emplace_back(name).append("=").append(value);
  return {.words = std::move(program.words),
          .log = program.home + "/log",
          .environment = std::move(environment),
          .leads_group = true,
          .input = program.home + "/input"};
}

/// Some providers' errors repeat the request, with its credentials.
std::string without_credentials(std::string text, const OutsideProgram& program) {
  constexpr std::size_t shortest_credential = 12;
  for (const auto& [name, value] : program.variables) {
    if (value.size() < shortest_credential) continue;
    for (std::size_t at = 0; (at = text.find(value, at)) != text.npos; at += name.size() + 1)
      text.replace(at, value.size(), "$" + name);
  }
  return text;
}

bool has_written(const std::string& log, const std::string& text) {
  if (text.empty()) return false;
  const auto output = read_text_file(log, limits::json_bytes);
  return output && output->contains(text);
}

}  // namespace

asio::awaitable<ProgramOutcome> run_outside_program(Clock& clock, OutsideProgram program) {
  const ChildCommand command = child_command_for(program);
  std::ofstream(command.input) << program.input;
  ChildProcess child(command);
  const TimePoint deadline = clock.now() + program.timeout;
  while (child.runs() && clock.now() < deadline && !has_written(command.log, program.fatal_output))
    co_await clock.sleep_for(program_poll_interval);
  ProgramOutcome outcome;
  outcome.has_timed_out = child.runs() && clock.now() >= deadline;
  outcome.has_succeeded = child.has_succeeded();
  if (const auto output = read_text_file(command.log, limits::json_bytes))
    outcome.output = without_credentials(*output, program);
  co_return outcome;
}

}  // namespace dockherd::agent
