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

asio::awaitable<Result<void>> set_cpusets(Herd& herd, HostDaemon own,
                                          const placement::ShareLedger& shares) {
  const auto due = shares.cpusets_due();
  Result<void> outcome;
  for (const auto& [id, cpus] : due) {
    if (!herd.directory.has(herd.self(), id)) continue;  // It is being created.
    const json body{{"CpusetCpus", cpus}};
    const auto done = co_await own.tell(id, "update", body);
    if (done) continue;
    herd.log->warn("CPUs not set name={} error={}", herd.name_of(id),
                   loggable(done.error().message));
    outcome = done;
  }
  co_return outcome;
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

void keep_cpus_apart(Herd& herd, const Daemons& daemons, const placement::ShareLedger& shares,
                     ControlLoop& loop) {
  loop.add_for_host("cpus", std::chrono::seconds(1), [&herd, &daemons, &shares, &loop] {
    if (!shares.cpusets_due().empty())
      loop.begin("cpus", set_cpusets(herd, daemons.own(), shares), cpus_again_after);
  });
}

}  // namespace dockherd::agent
