#include "herd_api/container_reader.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "base/limits.hpp"
#include "base/parallel.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::herd_api {

namespace {

constexpr std::chrono::seconds good_for{1};
constexpr std::size_t most_waiting = 64;

using Answer = Result<docker_client::DockerResponse>;

/// Nothing when the daemon has not given both answers.
std::optional<ContainerReading> reading_of(const docker_client::ContainerSummary& summary,
                                           const Answer& inspection, const Answer& statistics) {
  if (!inspection || !inspection->ok() || !statistics || !statistics->ok()) return std::nullopt;
  auto bounds = docker_client::decode_container_bounds(inspection->body);
  auto stats = docker_client::decode_container_stats(statistics->body);
  if (!bounds || !stats) return std::nullopt;
  // Newer daemons leave the name out of statistics that are taken in one shot.
  if (!summary.names.empty()) stats->name = summary.names.front();
  return ContainerReading{summary, *std::move(stats), *std::move(bounds)};
}

}  // namespace

/// One round through all containers. It goes on when the caller has left.
struct ContainerReader::Round {
  Round(Summaries containers, docker_client::Slots::Slot its_turn)
      : summaries(std::move(containers)), turn(std::move(its_turn)) {}

  Summaries summaries;
  docker_client::Slots::Slot turn;
  std::size_t failed_in_a_row = 0;
};

ContainerReader::ContainerReader(engine_api::HerdPort& herd, docker_client::Docker& daemon,
                                 Clock& clock, TaskGroup& tasks)
    : herd_(herd),
      daemon_(daemon),
      clock_(clock),
      tasks_(tasks),
      turn_(tasks.executor(), 1, most_waiting) {}

asio::awaitable<ContainerReadings> ContainerReader::read(TimePoint deadline) {
  Summaries summaries = co_await running(deadline);
  forget_others(summaries);
  if (clock_.now() - round_begun_ >= good_for) {
    if (auto turn = turn_.try_acquire()) begin_round(summaries, std::move(turn));
  }
  // Waits for the end of the round, but no longer than until the deadline.
  co_await turn_.acquire(deadline);
  co_return known_of(std::move(summaries));
}

/// The running containers, from the list that this agent keeps. None while the daemon is down.
asio::awaitable<ContainerReader::Summaries> ContainerReader::running(TimePoint deadline) {
  const auto list = co_await herd_.own_list(false, deadline);
  if (!list) co_return Summaries();
  auto summaries = docker_client::decode_container_list(*list->text);
  if (!summaries) co_return Summaries();
  for (docker_client::ContainerSummary& summary : *summaries) summary.raw.clear();
  co_return *std::move(summaries);
}

void ContainerReader::forget_others(const Summaries& running) {
  std::set<std::string_view> ids;
  for (const docker_client::ContainerSummary& summary : running) ids.insert(summary.id);
  std::erase_if(known_, [&ids](const auto& known) { return !ids.contains(known.first); });
}

/// Begins with the containers whose figures are the oldest.
void ContainerReader::begin_round(const Summaries& running, docker_client::Slots::Slot turn) {
  round_begun_ = clock_.now();
  round_ended_.reset();
  Summaries order = running;
  const auto said = [this](const docker_client::ContainerSummary& summary) {
    const auto known = known_.find(summary.id);
    return known == known_.end() ? TimePoint::min() : known->second.said;
  };
  std::ranges::stable_sort(order,
                           [&said](const auto& a, const auto& b) { return said(a) < said(b); });
  const auto round = std::make_shared<Round>(std::move(order), std::move(turn));
  tasks_.spawn("container statistics", go_round(round));
}

asio::awaitable<void> ContainerReader::go_round(std::shared_ptr<Round> round) {
  IndexedTask each = [this, round](std::size_t index) { return look_at(round, index); };
  co_await for_each_index(tasks_, "container statistics", round->summaries.size(),
                          limits::docker_statistics_at_once, std::move(each));
  round_ended_ = clock_.now();
  round->turn = docker_client::Slots::Slot();
}

asio::awaitable<void> ContainerReader::look_at(std::shared_ptr<Round> round, std::size_t index) {
  // Stop asking a daemon that does not answer; the next caller starts a new round.
  if (round->failed_in_a_row >= limits::docker_statistics_at_once) co_return;
  const docker_client::ContainerSummary& summary = round->summaries[index];
  const TimePoint deadline = clock_.now() + limits::docker_inspect_timeout;
  auto inspect = docker_client::inspect_request(summary.id, deadline);
  const auto inspection = co_await daemon_.call(std::move(inspect));
  auto ask = docker_client::stats_request(summary.id, deadline);
  const auto statistics = co_await daemon_.call(std::move(ask));
  auto reading = reading_of(summary, inspection, statistics);
  const bool ended = statistics && statistics->status == 404;
  round->failed_in_a_row = reading || ended ? 0 : round->failed_in_a_row + 1;
  if (reading || ended) known_[summary.id] = {clock_.now(), std::move(reading)};
}

/// A container that has ended meanwhile, or waits for its restart, does not count as missing.
ContainerReadings ContainerReader::known_of(Summaries running) const {
  ContainerReadings readings;
  const TimePoint now = clock_.now();
  for (docker_client::ContainerSummary& summary : running) {
    const auto known = known_.find(summary.id);
    const bool told = known != known_.end();
    if (!told || known->second.said < round_begun_) ++readings.missing;
    if (!told || !known->second.reading) continue;
    readings.containers.push_back(*known->second.reading);
    readings.containers.back().summary = std::move(summary);
    readings.oldest = std::max(readings.oldest, now - known->second.said);
  }
  readings.took = round_ended_.value_or(now) - round_begun_;
  return readings;
}

}  // namespace dockherd::herd_api
