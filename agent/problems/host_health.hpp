// What a host says about its own state. Pure.
#pragma once

#include <map>

#include "agent/store/store_findings.hpp"
#include "model/problem.hpp"

namespace dockherd::agent {

struct HostHealth {
  // These are members of its row in list-nodes, which is all that an older agent provides.
  std::string hostname, state, error, warning, agent_version, docker_version, settings_sum;
  std::string address, endpoint, host_address, expose;
  bool links_networks = false, serves_ports = false, tunnel = false;
  std::string networks_error, names_error, ports_do_not_answer;
  std::vector<std::string> networks_do_not_reach, networks_without_mtu, doubled_addresses,
      divided_networks;
  json firewall;  ///< See firewall_needs_in().
  std::vector<StoreFinding> store_findings;
  std::map<std::string, double> round_trips;  ///< In milliseconds. Only on request.

  bool is_detailed = false;  ///< Whether it has the members below.
  bool is_settled = false;   ///< Its controllers have had time to find their problems.
  std::string key_id, users_id;
  std::vector<std::string> sees;  ///< The hosts that answer it, and itself; sorted.
  std::vector<model::Problem> problems;
  /// Docker's list entries of the containers that publish a database's port.
  std::vector<json> databases;
  std::int64_t time_ms = 0;  ///< Its clock. Only on request.
};
DOCKHERD_JSON_STRUCT(HostHealth, hostname, state, error, warning, agent_version, docker_version,
                     settings_sum, address, endpoint, host_address, expose, links_networks,
                     serves_ports, tunnel, networks_error, names_error, ports_do_not_answer,
                     networks_do_not_reach, networks_without_mtu, doubled_addresses,
                     divided_networks, firewall, store_findings, round_trips, is_detailed,
                     is_settled, key_id, users_id, sees, problems, databases, time_ms)

inline bool is_about_a_lost_quorum(const StoreFinding& finding) {
  return finding.is_problem && !finding.commands.empty();
}

using HealthByHost = std::map<std::string, HostHealth>;  ///< By hostname.

}  // namespace dockherd::agent
