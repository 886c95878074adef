// How moves reach the daemons of a simulated herd. Calls take time, and are lost before or after
// they have had their effect. Containers have no files.
#pragma once

#include "agent/moving/move_port.hpp"
#include "tests/sim/random_source.hpp"
#include "tests/sim/sim_host.hpp"

namespace dockherd::sim {

struct MovingWorld {
  explicit MovingWorld(std::uint64_t seed) : random(seed) {}

  RandomSource random;
  fakes::VirtualTime time;
  fakes::MemoryNetwork network{time};
  double loss = 0;                                             ///< Of calls, and again of answers.
  std::map<std::string, std::map<std::string, json>> volumes;  ///< By host and name.
  std::vector<std::unique_ptr<agent::MovePort>> ports;
  std::vector<std::unique_ptr<SimHost>> hosts;

  agent::WorkPort* work = nullptr;  ///< With it, agents keep jobs.

  /// Starts its agent, too.
  void add_host(std::function<void(agent::NodeSettings&)> change_settings = nullptr);
  SimHost& any_host() { return *random.pick(hosts); }

  /// An agent, a daemon or a link.
  void break_something();
  void split();
  void heal();
};

}  // namespace dockherd::sim
