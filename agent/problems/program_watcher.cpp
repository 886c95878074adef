#include "agent/problems/program_watcher.hpp"

#include "agent/controllers/outside_program.hpp"
#include "base/system_programs.hpp"

namespace dockherd::agent {

namespace {

/// The first check ends before a restarted agent's report counts as complete.
constexpr std::chrono::seconds program_check_interval{20}, program_check_timeout{8};

}  // namespace

ProgramWatcher::ProgramWatcher(Herd& herd, ControlLoop& loop, bool has_machine) : herd_(herd) {
  if (!has_machine) return;
  const auto check_changed_files = [this, &loop] {
    for (const RequiredProgram& program : required_programs) {
      const std::string path = is_used(program.name) ? find_program(program.name) : "";
      std::error_code missing;
      const Checked file{path, std::filesystem::last_write_time(path, missing), std::nullopt};
      Checked& known = checked_[program.name];
      if (missing) {
        known = {};
      } else if (known.path != file.path || known.modified != file.modified) {
        loop.begin("version of " + path, check(program, file));
      }
    }
    return Duration(program_check_interval);
  };
  loop.add("programs", check_changed_files, program_check_interval);
}

bool ProgramWatcher::is_used(std::string_view name) const {
  const config::AcmeOptions& acme = herd_.settings.acme;
  if (name == "lego") return !acme.email.empty() && acme.lego_image.empty();
  return name != "haproxy" || herd_.settings.ingress_port != 0;
}

asio::awaitable<Result<void>> ProgramWatcher::check(RequiredProgram program, Checked file) {
  const auto folder = create_private_folder("dockherd-version");
  if (!folder) co_return folder.error();
  const RemovedFolder removed(*folder);
  const OutsideProgram command{
      {file.path, program.version_argument}, {}, *folder, program_check_timeout};
  const ProgramOutcome outcome = co_await run_outside_program(herd_.clock, command);
  if (outcome.has_timed_out) co_return Result<void>();  // It is asked again.
  file.problem = check_program(herd_.settings.hostname, program, outcome.output);
  checked_[program.name] = std::move(file);
  co_return Result<void>();
}

std::vector<Problem> ProgramWatcher::problems() const {
  std::vector<Problem> found;
  for (const auto& [name, file] : checked_) {
    if (file.problem) found.push_back(*file.problem);
  }
  return found;
}

}  // namespace dockherd::agent
