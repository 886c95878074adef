// A simulated herd whose hosts have volumes, dockherd-net and a proxy, and the
// faults that it can suffer. Calls to daemons take time, and are lost before or after they have had
// their effect. Streams fail: containers have no files, and all hosts have all images.
#pragma once

#include <deque>

#include "base/json_reader.hpp"
#include "tests/sim/host_programs.hpp"
#include "tests/sim/random_source.hpp"
#include "tests/sim/sim_host.hpp"

namespace dockherd::sim {

struct WiredHerd {
  explicit WiredHerd(std::uint64_t seed);

  RandomSource random;
  fakes::VirtualTime time;
  fakes::MemoryNetwork network{time};
  double loss = 0;                                             ///< Of calls, and again of answers.
  std::map<std::string, std::map<std::string, json>> volumes;  ///< By host and name.
  /// Sees each replica of a record that is stored, in a database or a label.
  std::function<void(const SimHost&, const json& replica)> on_replica;
  std::function<void(const SimHost&, const std::string& volume)> on_volume_removed;
  /// Daemons fail to create the volumes that have these names.
  std::set<std::string> refused_volumes;
  /// Is given the ports of each agent of hosts that are added from now on.
  std::function<void(SimHost&, agent::NodePorts&)> change_ports;
  std::deque<KeptLinks> links;  ///< In the order of the hosts.
  WillingRelay relay;
  std::vector<std::unique_ptr<SimHost>> hosts;
  std::set<std::string> gone_for_good;  ///< Hosts that heal() leaves off.

  /// Starts its agent, too.
  void add_host(const std::function<void(agent::NodeSettings&)>& change_settings = nullptr);
  SimHost& any_host() { return *random.pick(hosts); }
  SimHost& host(const std::string& name);

  /// A line in the log of DOCKHERD_SIM_TRACE=1, with the virtual time.
  void trace(const std::string& text) const;

  /// Sends an action as an admin. The answer is null until it has come.
  std::shared_ptr<const json> send(SimHost& host, const json& action);
  /// The same, and waits for the answer.
  json ask(SimHost& host, const json& action);

  /// An agent, a daemon or a link.
  void break_something();
  /// Cuts off one or two hosts.
  void split();
  /// Cuts off these hosts.
  void split(const std::set<std::string>& side);
  void heal();
};

}  // namespace dockherd::sim
