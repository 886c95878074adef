#include "agent/controllers/projects/project_controller.hpp"

#include "agent/controllers/services/service_networks.hpp"
#include "base/log.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds rollout_poll_interval{100}, idle_projects_interval{1'000};
/// For how long writes that fail are retried. There is no alternative to going back.
constexpr std::chrono::seconds release_write_timeout{30}, fallback_write_timeout{600};

}  // namespace

ProjectController::ProjectController(Herd& herd, Store& store, Leader& leader, ControlLoop& loop,
                                     const Daemons& daemons, ProjectBook& book, TaskTable& tasks,
                                     ReleasePort& writer)
    : herd_(herd),
      store_(store),
      leader_(leader),
      loop_(loop),
      daemons_(daemons),
      book_(book),
      tasks_(tasks),
      writer_(writer) {
  loop.add("projects", [this] { return reconcile(); }).woken_by(store.changed());
}

std::optional<Duration> ProjectController::reconcile() {
  const std::vector<Store::Version> records = store_.all(projects_prefix);
  auto before = std::exchange(rollouts_, {});
  if (records.empty()) return std::nullopt;
  if (!book_.leads()) return idle_projects_interval;
  for (const Store::Version& record : records) {
    const bool is_sure = leader_.is_sure_of(*record);
    if (!has_release_in_progress(*record)) continue;
    std::shared_ptr<Rollout>& rollout = rollouts_[record->key] = before[record->key];
    if (is_sure && loop_.is_free(record->key)) tend(*record, rollout);
  }
  return rollouts_.empty() ? idle_projects_interval : rollout_poll_interval;
}

void ProjectController::tend(const Record& record, std::shared_ptr<Rollout>& rollout) {
  auto project = body_of<Project>(record);
  if (!project) return;  // The calls about the project report that.
  if (rollout == nullptr ||
      rollout->release().current_step() != project->releases.back().current_step())
    rollout = std::make_shared<Rollout>();
  rollout->project = *std::move(project);
  const StoredRelease& release = rollout->release();
  if (!rollout->contents)
    rollout->contents =
        book_.read_contents(release.is_going_back() ? release.fallback : release.contents);
  if (!rollout->contents || !release.status.is_written)
    return loop_.begin(record.key, write(rollout));
  ReleaseVerdict verdict =
      judge_release(release, *rollout->contents, book_.services_of(rollout->project),
                    rollout->timer, herd_.clock.now() - herd_.started);
  if (verdict.is_final) loop_.begin(record.key, finish(rollout, std::move(verdict)));
}

asio::awaitable<Result<void>> ProjectController::write(std::shared_ptr<Rollout> rollout) {
  if (!rollout->contents) co_return co_await retry_or_fail(*rollout, rollout->contents.error());
  if (rollout->release().is_going_back() || rollout->release().status.restores != 0) {
    if (auto restored = co_await recreate_removed_networks(daemons_, rollout->contents->networks);
        !restored)
      co_return co_await retry_or_fail(*rollout, restored.error());
  }
  const auto is_complete = co_await writer_.write_services(rollout->project, *rollout->contents);
  if (!is_complete) co_return co_await retry_or_fail(*rollout, is_complete.error());
  rollout->failing_since.reset();
  if (!*is_complete) co_return Error(errc::busy, "a migration is still running");
  const std::function note = [](StoredRelease& release) { release.status.is_written = true; };
  co_return co_await book_.change_release(rollout->project.name, rollout->release().current_step(),
                                          note);
}

asio::awaitable<Result<void>> ProjectController::retry_or_fail(Rollout& rollout, Error error) {
  const TimePoint since = rollout.failing_since.value_or(herd_.clock.now());
  rollout.failing_since = since;
  const Duration timeout =
      rollout.release().is_going_back() ? fallback_write_timeout : release_write_timeout;
  if (herd_.clock.now() - since < timeout) co_return error;
  ReleaseVerdict verdict;
  verdict.failures.emplace_back().message = shortened(error.message, 500);
  verdict.goes_back = true;
  co_return co_await fail(rollout, std::move(verdict));
}

asio::awaitable<Result<void>> ProjectController::fail(const Rollout& rollout,
                                                      ReleaseVerdict verdict) {
  herd_.log->warn("a release has failed project={} number={} error={}", rollout.project.name,
                  rollout.release().status.number, loggable(verdict.failures.front().message, 512));
  const std::function note = [&verdict](StoredRelease& release) {
    release.fail(verdict.failures, verdict.goes_back);
  };
  co_return co_await book_.change_release(rollout.project.name, rollout.release().current_step(),
                                          note);
}

/// On a busy host, the report of a container's exit can be seconds late. So the daemons are asked
/// about the newest task of each service that has changed.
asio::awaitable<Result<void>> ProjectController::confirm_running(const Project& project) {
  std::map<std::string, std::pair<std::string, std::string>> newest;  // Host and container.
  for (const auto& [name, service] : book_.services_of(project)) {
    for (const ServiceTask& task : service.record->tasks) {
      const SeenTask seen = tasks_.seen(task);
      if (service.record->release.was_changed && task.is_active() && seen.is("running"))
        newest[name] = std::pair(task.host, seen.report->container);
    }
  }
  const std::vector<engine_api::HerdNode> nodes = daemons_.hosts().nodes();
  for (const engine_api::HerdNode& node : nodes) {
    const HostDaemon daemon = daemons_.of(node);
    for (const auto& each : newest) {
      if (each.second.first != daemon.name()) continue;
      const auto inspection = co_await daemon.inspect(each.second.second);
      if (!inspection) break;  // Then the host's reports have to do.
      if (member_at(*inspection, {"State", "Running"}) != true)
        co_return Error(errc::busy, "a task of " + each.first + " has exited");
    }
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> ProjectController::finish(std::shared_ptr<Rollout> rollout,
                                                        ReleaseVerdict verdict) {
  if (!verdict.failures.empty()) co_return co_await fail(*rollout, std::move(verdict));
  const Project& project = rollout->project;
  if (auto confirmed = co_await confirm_running(project); !confirmed) co_return confirmed;
  if (auto published = co_await writer_.complete(project, *rollout->contents); !published)
    co_return co_await retry_or_fail(*rollout, published.error());
  const auto outcome = rollout->release().is_going_back() ? model::ReleaseState::rolled_back
                                                          : model::ReleaseState::succeeded;
  herd_.log->info("release {} project={} number={}", json(outcome).get<std::string>(), project.name,
                  rollout->release().status.number);
  std::set<std::string> completed;
  for (const auto& [name, service] : book_.services_of(project)) {
    if (service.has_completed()) completed.insert(name);
  }
  const std::function note = [outcome, &completed](StoredRelease& release) {
    release.completed = completed;
    release.status.state = outcome;
    release.records.erase(std::exchange(release.fallback, ""));
  };
  co_return co_await book_.change_release(project.name, rollout->release().current_step(), note);
}

}  // namespace dockherd::agent
