#include "cli/projects/project_wait.hpp"

#include <fmt/format.h>

#include "base/split.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"

namespace dockherd::cli {

namespace {

using model::ReleaseState;
using model::ServiceState;

constexpr std::chrono::milliseconds project_poll_interval{100};
constexpr std::chrono::seconds max_herd_silence{30}, max_record_delay{5}, slow_write_hint_after{10};

class ProjectWatch {
 public:
  explicit ProjectWatch(const ProjectWait& wait) : wait_(wait) {}

  /// Returns the exit code, or nothing while the wait goes on.
  std::optional<int> update(model::ProjectStatus status, std::chrono::nanoseconds elapsed) {
    std::erase_if(status.services, [this](const model::ServiceStatus& service) {
      return !wait_.services.empty() && !wait_.services.contains(service.name);
    });
    if (wait_.release == 0) return judge_services(status.services, elapsed);
    const auto release =
        std::ranges::find(status.releases, wait_.release, &model::ReleaseStatus::number);
    if (release == status.releases.end())
      return std::nullopt;  // This host has not heard of it yet.
    if (created_.value_or(release->created) != release->created)
      return complain("the project was removed meanwhile", exit_code::failed);
    created_ = release->created;
    is_in_progress_ = release->is_in_progress();
    show_release(*release);
    if (wait_.detaches && release->is_written && release->failures.empty()) return exit_code::done;
    if (release->is_in_progress()) {
      if (release->is_written) {
        written_at_ = elapsed;
        show_services(status.services);
      } else if (elapsed - written_at_ > slow_write_hint_after &&
                 !std::exchange(has_hinted_, true)) {
        print_progress(
            "still waiting: a migration that is running must finish first, or be ended with "
            "\"dockherd kill\"");
      }
      return std::nullopt;
    }
    const ReleaseState expected =
        wait_.expects_rollback ? ReleaseState::rolled_back : ReleaseState::succeeded;
    if (release->state != expected)
      return complain(outcome_of(*release, status), exit_code::failed);
    if (release + 1 == status.releases.end()) return judge_services(status.services, elapsed);
    print_progress(fmt::format("release {} has begun since", status.releases.back().number));
    return exit_code::done;
  }

  /// False once the release has failed, because a rollback may then go back one release too far.
  bool can_be_canceled() const {
    return is_in_progress_ && shown_failures_ == 0 && !wait_.expects_rollback;
  }

 private:
  std::string outcome_of(const model::ReleaseStatus& release,
                         const model::ProjectStatus& status) const {
    const std::int64_t current = status.current;
    const std::string& name = wait_.project.shown;
    if (release.state == ReleaseState::succeeded)
      return fmt::format("release {} succeeded before it could be canceled", release.number);
    if (wait_.expects_rollback && current == 0)
      return fmt::format(
          "release {} is canceled, but there is none to go back to: use \"dockherd up\" or "
          "\"dockherd down\"",
          release.number);
    const auto failing = std::ranges::find_if(status.services, [](const auto& service) {
      return service.state >= ServiceState::failing;
    });
    if (release.state == ReleaseState::rolled_back && failing != status.services.end())
      return fmt::format(
          "release {} has failed and was rolled back, but {} is not running as it should: {}. See "
          "\"dockherd doctor\"",
          release.number, failing->key, failing->text());
    if (release.state == ReleaseState::rolled_back)
      return fmt::format(
          "release {} has failed, and {} runs as before. Changes to its data are not rolled back",
          release.number, name);
    if (release.has_gone_back)
      return fmt::format(
          "release {} has failed, and not all services could go back: see \"dockherd ls {}\"",
          release.number, name);
    return fmt::format(
        "release {} has failed, and its services were left as they are: {}", release.number,
        current == 0
            ? "see \"dockherd ls " + name + "\""
            : fmt::format("\"dockherd rollback {}\" goes back to release {}", name, current));
  }

  void show_release(const model::ReleaseStatus& release) {
    while (shown_failures_ < release.failures.size())
      print_failure(release.failures[shown_failures_++]);
    if (std::exchange(state_, release.state) != release.state)
      print_progress(
          fmt::format("release {}: {}", release.number, json(release.state).get<std::string>()));
  }

  void show_services(const std::vector<model::ServiceStatus>& services) {
    for (const model::ServiceStatus& service : services) {
      std::set<std::string>& shown = shown_lines_[service.name];
      if ((service.state != ServiceState::ready || !shown.empty()) &&
          shown.insert(service.text()).second)
        print_progress(service.key + ": " + service.text());
    }
  }

  /// Also covers the services that a release has not changed.
  std::optional<int> judge_services(std::vector<model::ServiceStatus>& services,
                                    std::chrono::nanoseconds elapsed) {
    show_services(services);
    std::map<ServiceState, std::size_t> count;
    std::size_t running = 0, completed = 0;
    for (model::ServiceStatus& service : services) {
      timer_.apply(service, elapsed);
      if (wait_.has_updated_them && service.was_rolled_back && service.state == ServiceState::ready)
        service.state = ServiceState::failed;
      ++count[service.state];
      running += service.running;
      completed += service.completed;
    }
    if (count[ServiceState::failed] == 0 && count[ServiceState::ready] < services.size())
      return std::nullopt;
    std::string subject = wait_.project.shown;
    for (const model::ServiceStatus& service : services) {
      if (!service.warning.empty()) remark("warning: " + service.key + ": " + service.warning);
      if (service.state == ServiceState::failed)
        print_failure({service.key + " has failed: " + service.message, service.output});
    }
    if (services.empty() || count[ServiceState::failed] > 0)
      return complain(
          fmt::format("{0} is not running as it should: see \"dockherd ls {0}\"", subject),
          exit_code::failed);
    if (wait_.services.size() == 1) subject += "/" + services.front().key;
    print_progress(fmt::format("{}: {}, {} {}", subject,
                               running > 0 ? "ready"
                               : std::ranges::any_of(services, &model::ServiceStatus::is_scheduled)
                                   ? "scheduled"
                               : completed > 0 ? "completed"
                                               : "stopped",
                               running, running == 1 ? "container runs" : "containers run"));
    return exit_code::done;
  }

  const ProjectWait& wait_;
  model::FailureTimer timer_;
  std::optional<std::int64_t> created_;  // Tells the release from a later one with its number.
  std::optional<ReleaseState> state_;
  std::chrono::nanoseconds written_at_{};
  bool has_hinted_ = false, is_in_progress_ = false;
  std::size_t shown_failures_ = 0;
  std::map<std::string, std::set<std::string>> shown_lines_;
};

int stop_waiting(const ProjectWait& wait, bool can_be_canceled) {
  const std::string& name = wait.project.shown;
  remark("dockherd: stopped waiting, but the herd continues: see \"dockherd ls " + name + "\"");
  if (can_be_canceled)
    remark(fmt::format("while release {} is in progress, \"dockherd rollback {}\" cancels it",
                       wait.release, name));
  end_by_that_signal();
  return exit_code::interrupted;
}

}  // namespace

void print_failure(const model::ReleaseFailure& failure) {
  remark(failure.message);
  for (const std::string_view line : split_at(failure.output, "\r\n"))
    remark("  | " + std::string(line));
}

int wait_for_project(HerdClient& herd, const ProjectWait& wait) {
  const InterruptWatch interrupt;
  ProjectWatch watch(wait);
  const auto began = std::chrono::steady_clock::now();
  for (auto answered = began;; herd.pause(project_poll_interval)) {
    const auto status = read_project_status(herd, wait.project);
    if (interrupted()) return stop_waiting(wait, watch.can_be_canceled());
    const auto now = std::chrono::steady_clock::now();
    if (status) {
      answered = now;
      if (const auto code = watch.update(*status, now - began)) return *code;
    } else if (const int http = status.error().docker_status;
               http == 401 || http == 403 || http == agent_too_old_status ||
               now - answered > (http == 404 ? max_record_delay : max_herd_silence)) {
      if (http == 404 && answered != began)
        return complain("the project was removed meanwhile", exit_code::failed);
      if (wait.release != 0 && http != 404)
        remark("the herd continues with the release: see \"dockherd releases\"");
      return complain(status.error());
    }
    if (now - began > wait.timeout)
      return complain(
          "timed out, but the herd continues: see \"dockherd ls " + wait.project.shown + "\"",
          exit_code::time_is_over);
  }
}

}  // namespace dockherd::cli
