#include "herd_api/container_metrics.hpp"

#include <array>
#include <chrono>
#include <string>

#include "base/text.hpp"
#include "trust/users.hpp"

namespace dockherd::herd_api {

namespace {

using enum MetricType;
using docker_client::ContainerStats;

constexpr std::size_t longest_value = 128;

/// The containers' labels that are added to the metrics: a fixed few that have few different
/// values.
struct ShownLabel {
  std::string_view label;
  std::string_view name;
};
constexpr std::array<ShownLabel, 4> shown_labels{{
    {"com.docker.compose.project", "container_label_com_docker_compose_project"},
    {"com.docker.compose.service", "container_label_com_docker_compose_service"},
    {trust::owner_label, "container_label_dockherd_owner"},
    {"dockherd.template", "container_label_dockherd_template"},
}};

std::string_view label_of(const ContainerReading& reading, std::string_view label) {
  const auto found = reading.summary.labels.find(std::string(label));
  return found == reading.summary.labels.end() ? std::string_view() : found->second;
}

/// A container with the labels that all of its samples have.
struct Labelled {
  const ContainerReading* reading;
  std::vector<std::pair<std::string_view, std::string>> values;

  Labels labels() const { return {values.begin(), values.end()}; }
};

std::vector<Labelled> labelled(const ContainerReadings& readings, std::string_view only_of) {
  std::vector<Labelled> all;
  for (const ContainerReading& reading : readings.containers) {
    if (!only_of.empty() && label_of(reading, trust::owner_label) != only_of) continue;
    Labelled one{&reading, {}};
    one.values.emplace_back("id", "/docker/" + reading.summary.id);
    // Docker 28 leaves the name out of one-shot statistics.
    const bool is_named = !reading.stats.name.empty() || reading.summary.names.empty();
    one.values.emplace_back(
        "name",
        shortened(is_named ? reading.stats.name : reading.summary.names.front(), longest_value));
    one.values.emplace_back("image", shortened(reading.summary.image, longest_value));
    for (const auto& [label, name] : shown_labels) {
      const std::string_view value = label_of(reading, label);
      if (!value.empty()) one.values.emplace_back(name, shortened(value, longest_value));
    }
    all.push_back(std::move(one));
  }
  return all;
}

double seconds_since_1970(WallTime time) {
  return std::chrono::duration<double>(time.time_since_epoch()).count();
}

struct ContainerMetric {
  std::string_view name;
  MetricType type;
  std::string_view help;
  double (*value)(const ContainerReading&);
  bool also_between_runs = false;  ///< Also given while Docker is about to restart it.
};

bool is_running(const ContainerReading& reading) {
  return reading.stats.read > WallTime();
}

double counted(std::uint64_t count) {
  return static_cast<double>(count);
}

constexpr std::array<ContainerMetric, 8> metrics{{
    {"container_cpu_usage_seconds_total", counter, "CPU time that the container has taken.",
     [](const ContainerReading& of) { return counted(of.stats.cpu_nanoseconds) / 1e9; }},
    {"container_memory_usage_bytes", gauge, "Memory in use, including the page cache.",
     [](const ContainerReading& of) { return counted(of.stats.memory_bytes); }},
    {"container_memory_working_set_bytes", gauge,
     "Memory in use that cannot be reclaimed at once, which counts against the limit.",
     [](const ContainerReading& of) { return counted(of.stats.working_set_bytes); }},
    {"container_spec_memory_limit_bytes", gauge, "Memory limit; 0 means no limit.",
     [](const ContainerReading& of) { return counted(of.bounds.memory_bytes); }},
    {"container_fs_reads_bytes_total", counter, "Bytes read from block devices.",
     [](const ContainerReading& of) { return counted(of.stats.read_bytes); }},
    {"container_fs_writes_bytes_total", counter, "Bytes written to block devices.",
     [](const ContainerReading& of) { return counted(of.stats.written_bytes); }},
    {"container_start_time_seconds", gauge, "When it was started, since 1970.",
     [](const ContainerReading& of) { return seconds_since_1970(of.bounds.started); }, true},
    {"container_last_seen", gauge, "When these figures were taken, in seconds since 1970.",
     [](const ContainerReading& of) { return seconds_since_1970(of.stats.read); }},
}};

void add_network(MetricsText& text, const std::vector<Labelled>& containers, std::string_view name,
                 std::string_view help, std::uint64_t ContainerStats::Network::* bytes) {
  text.begin(name, counter, help);
  for (const Labelled& container : containers) {
    for (const ContainerStats::Network& network : container.reading->stats.networks) {
      Labels labels = container.labels();
      labels.emplace_back("interface", network.interface);
      text.add(labels, counted(network.*bytes));
    }
  }
}

}  // namespace

void add_container_metrics(MetricsText& text, const ContainerReadings& readings,
                           std::string_view only_of) {
  const std::vector<Labelled> containers = labelled(readings, only_of);
  for (const ContainerMetric& metric : metrics) {
    text.begin(metric.name, metric.type, metric.help);
    for (const Labelled& container : containers) {
      if (!metric.also_between_runs && !is_running(*container.reading)) continue;
      text.add(container.labels(), metric.value(*container.reading));
    }
  }
  add_network(text, containers, "container_network_receive_bytes_total",
              "Bytes received from the network.", &ContainerStats::Network::received_bytes);
  add_network(text, containers, "container_network_transmit_bytes_total",
              "Bytes sent to the network.", &ContainerStats::Network::transmitted_bytes);
  text.add_only("dockherd_container_statistics_missing", gauge,
                "Running containers of this host whose statistics are stale, because Docker did "
                "not answer in time.",
                counted(readings.missing));
  text.add_only("dockherd_container_statistics_age_seconds", gauge,
                "Age of the oldest container statistics.",
                std::chrono::duration<double>(readings.oldest).count());
  text.add_only("dockherd_container_statistics_duration_seconds", gauge,
                "Time that Docker took to return the statistics.",
                std::chrono::duration<double>(readings.took).count());
}

}  // namespace dockherd::herd_api
