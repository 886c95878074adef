#include "agent/controllers/health/cpu_controller.hpp"

#include <fstream>

#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds cpus_again_after{2};

placement::CpuSet cpus_in(const std::filesystem::path& file) {
  std::string text;
  std::ifstream(file) >> text;
  return placement::read_cpu_set(text);
}

}  // namespace

std::vector<placement::Core> read_cores(const std::filesystem::path& folder) {
  std::vector<placement::Core> cores;
  for (const int cpu : cpus_in(folder / "online")) {
    const auto topology = folder / ("cpu" + std::to_string(cpu)) / "topology";
    placement::Core core{0, cpus_in(topology / "thread_siblings_list")};
    core.cpus.insert(cpu);
    std::ifstream(topology / "physical_package_id") >> core.socket;
    if (cpu == *core.cpus.begin()) cores.push_back(std::move(core));
  }
  return cores;
}

asio::awaitable<void> keep_cpus_apart(const MoveParts& parts,
                                      const placement::ShareLedger& shares) {
  const auto due = shares.cpusets_due();
  bool has_failed = false;
  for (const auto& [id, cpus] : due) {
    if (!parts.herd.directory.has(parts.herd.self(), id)) continue;  // It is being created.
    const HostDaemon own(parts);
    const json body{{"CpusetCpus", cpus}};
    const auto done = co_await own.tell(id, "update", body);
    if (!done)
      parts.herd.log->warn("CPUs not set name={} error={}", parts.herd.name_of(id),
                           loggable(done.error().message));
    has_failed = has_failed || !done;
  }
  if (has_failed) co_await parts.pause(cpus_again_after);
}

}  // namespace dockherd::agent
