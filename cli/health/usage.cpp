#include "cli/health/usage.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace dockherd::cli {

namespace {

constexpr std::string_view id_prefix = "/docker/";

}  // namespace

void sort_usage(std::vector<ContainerUsage>& containers, UsageOrder order) {
  const auto key = [order](const ContainerUsage& of) {
    const double most = order == UsageOrder::cpu      ? of.cpu_percent
                        : order == UsageOrder::memory ? of.memory_bytes
                                                      : 0;
    return std::tuple(-most, order == UsageOrder::host ? std::string_view(of.host) : "",
                      std::string_view(of.name), std::string_view(of.host));
  };
  std::ranges::sort(containers, [&key](const auto& a, const auto& b) { return key(a) < key(b); });
}

HerdUsage UsageMeter::take(const HostMetrics& metrics) {
  HerdUsage usage;
  for (const auto& [host, answer] : metrics) {
    if (answer) {
      read(host, answer->text, usage);
      continue;
    }
    HostUsage silent;
    silent.name = host;
    silent.error = answer.error().message;
    usage.hosts.push_back(std::move(silent));
  }
  std::map<std::string, Known> living;
  for (const ContainerUsage& container : usage.containers) {
    living.insert(known_.extract(container.id));
  }
  known_ = std::move(living);
  return usage;
}

void UsageMeter::read(const std::string& host, const std::string& text, HerdUsage& usage) {
  HostUsage of_host;
  of_host.name = host;
  std::map<std::string, Known> now;
  for_each_sample(text, [&](const MetricSample& sample) {
    if (sample.name == "dockherd_host_cpus") of_host.cpus = sample.value;
    if (sample.name == "dockherd_host_memory_bytes") of_host.memory_bytes = sample.value;
    const std::string_view id = sample.label("id");
    if (!id.starts_with(id_prefix)) return;
    Known& container = now[std::string(id.substr(id_prefix.size()))];
    Counters& counters = container.counters;
    container.usage.name = sample.label("name");
    if (sample.name == "container_cpu_usage_seconds_total") counters.cpu_seconds = sample.value;
    if (sample.name == "container_last_seen") counters.seen = sample.value;
    if (sample.name == "container_memory_working_set_bytes") {
      container.usage.memory_bytes = sample.value;
    }
    if (sample.name == "container_network_receive_bytes_total") counters.received += sample.value;
    if (sample.name == "container_network_transmit_bytes_total") counters.sent += sample.value;
  });
  for (auto& [id, container] : now) {
    Known& before = known_[id];
    const Counters& old = before.counters;
    ContainerUsage& used = container.usage;
    used.id = id;
    used.host = host;
    const double seconds = container.counters.seen - old.seen;
    if (old.seen > 0 && seconds > 0) {
      // The counters of a container that was restarted begin at 0 again.
      const auto rate = [seconds](double now_at, double was_at) {
        return std::max(now_at - was_at, 0.0) / seconds;
      };
      used.cpu_percent = 100 * rate(container.counters.cpu_seconds, old.cpu_seconds);
      used.received = rate(container.counters.received, old.received);
      used.sent = rate(container.counters.sent, old.sent);
    } else if (old.seen > 0) {  // The agent has no newer figures.
      used = before.usage;
    }
    ++of_host.running;
    if (of_host.cpus > 0) of_host.cpu_percent += used.cpu_percent / of_host.cpus;
    of_host.used_memory_bytes += used.memory_bytes;
    usage.containers.push_back(used);
    before = std::move(container);
  }
  usage.hosts.push_back(std::move(of_host));
}

}  // namespace dockherd::cli
