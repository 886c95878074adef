#include "agent/history/usage_recorder.hpp"

#include <numeric>

#include "agent/history/usage_table.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/limits.hpp"
#include "base/parallel.hpp"
#include "docker_client/container_stats.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::agent {

namespace {

/// By then the agent knows its tasks.
constexpr std::chrono::seconds first_reading_after{3};
constexpr std::chrono::minutes usage_trimming_interval{30};

std::int64_t all_requests(const RouteCount& count) {
  return std::accumulate(count.by_status.begin(), count.by_status.end(), std::int64_t());
}

ContainerLoad load_in(const docker_client::ContainerStats& stats) {
  return {static_cast<std::int64_t>(stats.cpu_nanoseconds / 1'000'000),
          static_cast<std::int64_t>(stats.working_set_bytes),
          static_cast<std::int64_t>(stats.read_bytes + stats.written_bytes)};
}

UsageSum totals_of(const ContainerLoad& load) {
  UsageSum totals;
  totals.cpu_ms = load.cpu_ms;
  totals.disk_io_kib = load.disk_io_bytes / 1'024;
  return totals;
}

}  // namespace

UsageRecorder::UsageRecorder(Herd& herd, docker_client::Docker& docker, const ServiceBook& services,
                             const TaskTable& tasks, IngressService& ingress,
                             const MachineWatcher& machine, ControlLoop& loop,
                             HistoryDatabase* history)
    : herd_(herd),
      docker_(docker),
      services_(services),
      tasks_(tasks),
      ingress_(ingress),
      machine_(machine),
      history_(history),
      turns_(herd.tasks.executor()) {
  if (history == nullptr) return;
  herd.events.container_event.connect([this](const docker_client::DockerEvent& event) {
    if (event.action == "start") started_.insert(event.id);
  });
  // The readings are in the middle of the intervals. At their edges, a minute could get two.
  const auto record_in_turn = [this, &loop] {
    if (!herd_.stopping) loop.begin("usage", record());
    const Duration interval = herd_.settings.history_interval;
    const Duration passed = (herd_.clock.wall_now().time_since_epoch() + interval / 2) % interval;
    return interval - passed + (interval - passed < interval / 10 ? interval : Duration());
  };
  loop.add("usage", record_in_turn, first_reading_after);
}

void UsageRecorder::find_tasks(Reading& reading) {
  std::map<std::string, UsageSubject> in_herd;
  for (const auto& [name, entry] : services_.all()) {
    const Service& service = *entry.service;
    if (service.spec.settings.is_one_off) continue;
    for (const ServiceTask& task : service.tasks) {
      const TaskReport* const report = task.gone == 0 ? tasks_.last_of(task) : nullptr;
      if (report == nullptr || report->container.empty()) continue;
      in_herd[report->container] = {name, service.spec.project, service.owner};
      if (task.host == herd_.settings.hostname && task.outcome.empty())
        reading.subjects[report->container] = in_herd[report->container];
    }
  }
  std::erase_if(route_subjects_,
                [&reading](const auto& each) { return !reading.routes.contains(each.first); });
  for (const auto& [route, view] : ingress_.routes()) {
    for (const RouteView::Container& container : view.containers) {
      if (in_herd.contains(container.id)) route_subjects_[route] = in_herd[container.id];
    }
  }
}

asio::awaitable<void> UsageRecorder::measure_container(std::shared_ptr<Reading> reading,
                                                       std::string id) {
  co_await turns_.next();
  if (const auto load = machine_.load_of(id)) {
    reading->containers[id] = *load;
    co_return;
  }
  // A daemon that hangs does not get a timeout for each of its containers.
  const TimePoint deadline = reading->time + 2 * limits::docker_inspect_timeout;
  if (herd_.clock.now() >= deadline) co_return;
  auto request = docker_client::stats_request(id, deadline);
  const auto response = co_await docker_.call(std::move(request));
  if (!response || !response->ok()) co_return;
  if (const auto stats = docker_client::decode_container_stats(response->body))
    reading->containers[id] = load_in(*stats);
}

asio::awaitable<std::shared_ptr<UsageRecorder::Reading>> UsageRecorder::measure() {
  const auto reading = std::make_shared<Reading>();
  reading->routes = co_await ingress_.count_requests();
  reading->time = herd_.clock.now();
  reading->wall_time = wall_seconds(herd_);
  reading->load = machine_.load();
  find_tasks(*reading);
  std::vector<std::string> ids;
  for (const auto& [id, subject] : reading->subjects) ids.push_back(id);
  if (!herd_.own_status().daemon_up) ids.clear();
  IndexedTask each = [this, reading, ids](std::size_t index) {
    return measure_container(reading, ids[index]);
  };
  co_await for_each_index(herd_.tasks, "usage", ids.size(), limits::docker_statistics_at_once,
                          std::move(each));
  co_return reading;
}

void UsageRecorder::add_containers(const Reading& now, std::int64_t ms,
                                   UsageSamples& samples) const {
  for (const auto& [id, load] : now.containers) {
    const UsageSum totals = totals_of(load);
    UsageSum before = started_.contains(id) ? UsageSum() : totals;
    if (const auto known = last_->containers.find(id); known != last_->containers.end())
      before = totals_of(known->second);
    UsageSum used;
    used.cpu_ms = increase_of(before.cpu_ms, totals.cpu_ms);
    used.disk_io_kib = increase_of(before.disk_io_kib, totals.disk_io_kib);
    used.memory_kib_seconds = load.memory_bytes / 1'024 * ms / 1'000;
    samples[now.subjects.at(id)] += used;
    samples[{}].disk_io_kib += used.disk_io_kib;
  }
}

void UsageRecorder::add_requests(const Reading& now, UsageSamples& samples) const {
  for (const auto& [route, count] : now.routes) {
    const auto known = last_->routes.find(route);
    // The proxy outlives the agent, so without an earlier reading its counters may be days old.
    if (known == last_->routes.end() && last_->time - herd_.started < 2 * first_reading_after &&
        ingress_.has_taken_over())
      continue;
    const RouteCount before = known == last_->routes.end() ? RouteCount() : known->second;
    UsageSum used;
    used.requests = increase_of(all_requests(before), all_requests(count));
    used.errors = increase_of(before.by_status.back(), count.by_status.back());
    samples[{}] += used;
    if (const auto subject = route_subjects_.find(route);
        subject != route_subjects_.end() && used.requests > 0)
      samples[subject->second] += used;
  }
}

asio::awaitable<Result<void>> UsageRecorder::record() {
  const std::shared_ptr<Reading> now = co_await measure();
  if (last_ == nullptr) {
    last_ = now;
    started_.clear();
    co_return Result<void>();
  }
  if (now->routes.empty()) now->routes = last_->routes;  // The proxy may not have answered.
  const std::int64_t ms =
      std::chrono::ceil<std::chrono::milliseconds>(now->time - last_->time).count();
  UsageSamples samples;
  UsageSum& host = samples[{}];
  host.ms = ms;
  if (now->load && last_->load) {
    host.cpu_ms = increase_of(last_->load->cpu_ms, now->load->cpu_ms);
    host.memory_kib_seconds = now->load->memory_bytes / 1'024 * ms / 1'000;
  }
  if (const std::optional<DiskSpace> disk = machine_.space())
    host.disk_used_mib_seconds = ((disk->bytes - disk->free_bytes) >> 20) * ms / 1'000;
  add_containers(*now, ms, samples);
  add_requests(*now, samples);
  last_ = now;
  std::erase_if(started_, [&](const std::string& id) {
    return now->containers.contains(id) || !now->subjects.contains(id);
  });
  const bool trims = now->time >= next_trim_;
  if (trims) next_trim_ = now->time + usage_trimming_interval;
  HistoryDatabase::Work<void> work = [time = now->wall_time, samples = std::move(samples),
                                      trims](SqliteConnection& file) {
    const auto trimmed = trims ? trim_usage(file, time) : Result<void>();
    return trimmed ? add_usage(file, time, samples) : trimmed;
  };
  co_await history_->write(std::move(work));
  co_return Result<void>();
}

}  // namespace dockherd::agent
