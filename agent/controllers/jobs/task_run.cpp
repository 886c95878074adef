#include "agent/controllers/jobs/task_run.hpp"

#include <csignal>
#include <utility>

#include "agent/controllers/jobs/job_files.hpp"
#include "agent/controllers/workloads/herd_networks.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/own_containers.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "docker_client/docker_status.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds task_pause{200};
constexpr std::chrono::seconds task_look{5};
/// A create is retried, because the previous container may not be removed yet.
constexpr int most_refusals = 10;
constexpr int tries_to_keep = 5;
constexpr std::int64_t failure_lines = 10;
constexpr std::size_t failure_bytes = 600;

const std::optional<Outcome> goes_on;

}  // namespace

TaskRun::TaskRun(Herd& herd, const TaskCreator& creator, const OwnContainers& own_containers,
                 const HelperContainers& helpers, std::shared_ptr<const Job> job, Attempt attempt,
                 bool waits_for_registry)
    : herd_(herd),
      creator_(creator),
      own_containers_(own_containers),
      helpers_(helpers),
      own_(helpers.daemon()),
      job_(std::move(job)),
      attempt_(std::move(attempt)),
      name_(task_name(*job_, attempt_)),
      news_(herd.tasks.executor()),
      waits_for_registry_(waits_for_registry) {}

void TaskRun::note(const docker_client::DockerEvent& event) {
  if (event.id != id_) return;
  const auto number = [&event](const char* key) {
    return event.attributes.contains(key) ? digits_of(event.attributes.at(key)) : -1;
  };
  if (event.action == "oom") exit_.lacked_memory = true;
  if (event.action == "kill" && !exit_.was_seen && number("signal") != SIGUSR1 &&
      number("signal") != SIGUSR2 && number("signal") != SIGHUP)
    exit_.was_signalled = true;
  if (event.action != "die") return;
  exit_.was_seen = herd_.clock.now() >= daemon_settles_;
  exit_.code = number("exitCode");
  news_.wake();
}

/// A restarted dockerd stops the containers that it finds running, without a `kill` event, and may
/// report their end after it has begun to answer. Such an end is not the task's failure.
void TaskRun::note_daemon_restart() {
  daemon_settles_ = herd_.clock.now() + std::chrono::seconds(15);
}

void TaskRun::cancel() {
  if (!std::exchange(exit_.was_cancelled, true)) news_.wake();
}

void TaskRun::drop() {
  if (!std::exchange(is_dropped_, true)) news_.wake();
}

asio::awaitable<void> TaskRun::run() {
  while (!is_dropped_ && !outcome_) {
    const Step next = co_await step();
    if (!next) co_await herd_.clock.sleep_for(task_pause);
    if (next && *next) outcome_ = co_await with_files_kept(**next);
  }
}

asio::awaitable<TaskRun::Step> TaskRun::step() {
  if (!herd_.own_status().daemon_up) co_return Error();
  const std::string known_as = id_.empty() ? name_ : id_;
  auto container = co_await own_.inspect(known_as);
  if (!container) co_return container.error();
  if (container->is_null()) {
    if (!may_have_run_) co_return co_await create();
    // A prune has removed the container before it was started.
    if (!exit_.was_seen) co_await news_.wait(herd_.clock, task_look);
    co_return outcome_of(exit_, *job_);
  }
  if (!job_->owner.empty() &&
      text_at(*container, {"Config", "Labels", trust::owner_label}) != job_->owner)
    co_return Outcome{TaskEnd::returned, "another container is called " + name_};
  id_ = find_text(*container, "Id");
  const json& state = member_at(*container, {"State"});
  if (member_at(state, {"Running"}) == true) co_return co_await watch(state);
  const WallTime started = docker_client::parse_docker_time(find_text(state, "StartedAt"));
  if (find_text(state, "Status") == "created" || started <= WallTime()) {
    exit_.start_error = find_text(state, "Error");
    if (exit_.start_error.empty()) co_return co_await start();
    if (auto outcome = co_await without_network(); outcome) co_return outcome;
  }
  const auto code = static_cast<std::int64_t>(amount_at(state, {"ExitCode"}));
  // The event of a quick end may still be on its way.
  if (code != 0 && !exit_.was_seen) co_await news_.wait(herd_.clock, 2 * task_pause);
  exit_.code = code;
  exit_.lacked_memory |= member_at(state, {"OOMKilled"}) == true;
  exit_.ran_out_of_time |=
      job_->time > 0 && docker_client::parse_docker_time(find_text(state, "FinishedAt")) >=
                            started + std::chrono::seconds(job_->time);
  co_return outcome_of(exit_, *job_);
}

TaskRun::Step TaskRun::refused(const Error& error) {
  if (error.code == errc::image_pulling ||
      (error.docker_status != 404 && ++refusals_ < most_refusals))
    return error;
  return Outcome{TaskEnd::returned, error.message};
}

/// Unless a lost host may have the image, the registry's no is final: the other hosts were asked
/// for it first.
TaskRun::Step TaskRun::without_image(const Error& error) {
  const auto pull = creator_.pull_failure(find_text(job_->container, "Image"));
  if (!pull || pull->code == errc::peer_lost) return refused(error);  // Another host has it.
  lacks_image_ = true;
  const bool is_unknown = pull->docker_status >= 401 && pull->docker_status <= 404 &&
                          own_.api().herd.lost_hosts().empty();
  if (!is_unknown && waits_for_registry_) return refused(error);
  Outcome outcome{TaskEnd::hopeless, error.message};
  outcome.is_of_all_tasks = true;
  return outcome;
}

/// The end of the job, if all hosts answer and none has one of its networks.
asio::awaitable<std::optional<Outcome>> TaskRun::without_network() {
  json body = task_body(*job_, attempt_);
  const auto rules = placement::read_create_rules(body);
  // A cluster's network is created on demand, so it is never missing.
  if (!rules || !job_->cluster.empty() || !own_.api().herd.lost_hosts().empty()) co_return goes_on;
  for (const std::string& network : rules->networks) {
    const bool is_unknown = co_await is_unknown_network(own_.api(), network);
    if (!is_unknown) continue;
    Outcome outcome{TaskEnd::hopeless, "no host has the network " + network};
    outcome.is_of_all_tasks = true;
    co_return outcome;
  }
  co_return goes_on;
}

asio::awaitable<TaskRun::Step> TaskRun::create() {
  if (exit_.was_cancelled) co_return Outcome{TaskEnd::returned};
  id_.clear();
  const trust::Principal owner = principal_of(herd_, job_->owner);
  CreateOneAction action;
  action.name = name_;
  action.body = task_body(*job_, attempt_);
  if (!owner.name.empty()) action.user = owner;
  if (const auto rules = placement::read_create_rules(action.body); !rules)
    co_return refused(rules.error());
  if (auto fits = co_await creator_.check_volumes(*job_, attempt_); !fits)
    co_return Outcome{TaskEnd::returned, fits.error().message};
  const auto grant = co_await creator_.claim_quota(owner, action.body);
  if (!grant) co_return refused(grant.error());
  const auto made = co_await creator_.create(std::move(action));
  if (!made && made.error().docker_status == 400)
    co_return Outcome{TaskEnd::hopeless, made.error().message};
  if (!made && made.error().docker_status == 404) {
    if (auto outcome = co_await without_network(); outcome) co_return outcome;
    co_return without_image(made.error());
  }
  if (!made) co_return refused(made.error());
  id_ = *made;
  co_return goes_on;
}

asio::awaitable<TaskRun::Step> TaskRun::start() {
  if (exit_.was_cancelled || is_dropped_) co_return Outcome{TaskEnd::returned};
  const auto addresses = co_await own_.api().herd.before_start(id_);
  if (!addresses) co_return refused(addresses.error());
  const auto started = co_await own_.tell(id_, "start");
  for (const auto& address : *addresses)
    if (started) address->used();
  may_have_run_ = started || started.error().docker_status == 0;
  if (started) co_return goes_on;
  if (may_have_run_ || started.error().docker_status == 404) co_return started.error();
  co_return refused(started.error());
}

asio::awaitable<TaskRun::Step> TaskRun::watch(json state) {
  may_have_run_ = true;
  Duration left = task_look;
  if (job_->time > 0)
    left = docker_client::parse_docker_time(find_text(state, "StartedAt")) +
           std::chrono::seconds(job_->time) - herd_.clock.wall_now();
  exit_.ran_out_of_time = left <= Duration();
  if (exit_.ran_out_of_time || exit_.was_cancelled) {
    if (auto done = co_await own_containers_.act_on(id_, ContainerOperation::stop); !done)
      co_return done.error();
  } else {
    const Duration pause = std::min<Duration>(left, exit_.was_seen ? task_pause : task_look);
    co_await news_.wait(herd_.clock, pause);
  }
  co_return goes_on;
}

asio::awaitable<Outcome> TaskRun::with_files_kept(Outcome outcome) {
  outcome.attempt = attempt_;
  outcome.reason = shortened(outcome.reason, failure_bytes);
  if (id_.empty() || !exit_.start_error.empty()) co_return outcome;
  const bool has_results = outcome.end == TaskEnd::done && !job_->results.empty();
  Result<std::string> log = Error();
  Result<void> kept = Error();
  for (int tries = 0; !kept && tries < tries_to_keep && !is_dropped_;
       tries += herd_.own_status().daemon_up) {
    if (!log) log = co_await take_log(helpers_, *job_, attempt_, id_);
    kept = log ? Result<void>() : log.error();
    // An empty log is stored only to supersede that of an earlier attempt.
    if (log && (!log->empty() || has_results || attempt_.number() > 1))
      kept = co_await keep_files(helpers_, *job_, attempt_, *log, has_results);
    if (!kept) co_await herd_.clock.sleep_for(task_pause * (tries + 1));
  }
  if (log && outcome.end != TaskEnd::done)
    outcome.lines = last_lines(*log, failure_lines, failure_bytes);
  if (kept || is_dropped_) co_return outcome;
  herd_.log->warn("the files of a task were not kept name={} error={}", name_,
                  loggable(kept.error().message, 256));
  if (has_results)
    outcome = {TaskEnd::failed, "its results could not be kept: " + kept.error().message, 0, "",
               attempt_};
  co_return outcome;
}

asio::awaitable<void> TaskRun::clean_up() {
  while (!is_dropped_) co_await news_.wait();
  if (!id_.empty()) co_await own_.discard(id_);
  if (!job_->results.empty()) co_await own_.remove("/volumes/" + name_);
}

}  // namespace dockherd::agent
