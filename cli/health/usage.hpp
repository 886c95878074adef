// CPU, memory and network that containers use, from the metrics of their hosts' agents. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/health/host_metrics.hpp"
#include "cli/health/metric_samples.hpp"

namespace dockherd::cli {

struct ContainerUsage {
  std::string id;
  std::string name;
  std::string host;
  double cpu_percent = 0;  ///< 100 is one CPU.
  double memory_bytes = 0;
  double received = 0;  ///< Bytes a second.
  double sent = 0;
};

struct HostUsage {
  std::string name;
  double cpus = 0;
  double memory_bytes = 0;
  std::size_t running = 0;       ///< Containers.
  double cpu_percent = 0;        ///< Of all CPUs, taken by its containers.
  double used_memory_bytes = 0;  ///< Taken by its containers.
  std::string error;             ///< Why nothing is known of it.
};

struct HerdUsage {
  std::vector<HostUsage> hosts;
  std::vector<ContainerUsage> containers;
};

enum class UsageOrder { cpu, memory, name, host };
void sort_usage(std::vector<ContainerUsage>& containers, UsageOrder order);

/// Computes what was used between two calls of take(), from the differences of counters.
class UsageMeter {
 public:
  /// CPU and network come from counters, so they are 0 the first time.
  HerdUsage take(const HostMetrics& metrics);

 private:
  struct Counters {
    double seen = 0;  ///< When, in seconds since 1970.
    double cpu_seconds = 0;
    double received = 0;
    double sent = 0;
  };
  struct Known {
    Counters counters;
    ContainerUsage usage;
  };

  void read(const std::string& host, const std::string& text, HerdUsage& usage);

  std::map<std::string, Known> known_;  ///< By the container's id.
};

}  // namespace dockherd::cli
