// What `host add` will do, decided from the facts of the servers and of the herd. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "cli/hosts/host_facts.hpp"

namespace dockherd::cli {

/// What a member tells of the herd; as it is here for a new one.
struct HerdFacts {
  std::string key;
  json conf = {{"http", "0.0.0.0:8080"},
               {"agentsPort", 7400},
               {"cluster", "cluster.yaml"},
               {"users", "users.json"},
               {"tls", {{"cert", "host.pem"}, {"key", "host.key"}}}};
  bool in_tunnel = true;
  json hosts = json::object(), settings = json::object();  ///< Of list-settings.
  json nodes = json::array();
  json containers = json::array();
  std::string key_file = "herd.key";

  /// Whether its hosts may serve HTTP to the network: by TLS, and to known callers only.
  bool serves_clients() const;
};

struct Newcomer {
  HostFacts facts;
  std::string ssh;      ///< Its URL.
  std::string address;  ///< At which other hosts are to call it; may be empty.
  bool has_private_ports = false;
  bool has_given_address = false;
};

/// The address that its default route has if that is public; else the one by which ssh has reached
/// it, which is the public one behind a provider's NAT.
std::string address_for(const HostFacts& facts, const std::string& reached_at);

struct JoinSteps {
  bool installs_docker = false, installs_package = false, gets_files = false, is_listed = false;
  std::vector<std::string> firewall;  ///< Commands.
  std::string conf;
  json entry;  ///< Its value in the herd's list of hosts.

  bool changes_nothing(const HostFacts& facts) const {
    return !installs_docker && !installs_package && !gets_files && is_listed && firewall.empty() &&
           facts.user.empty();
  }
};

/// Fails for a host that cannot join, and says what to do.
Result<JoinSteps> plan_join(const HerdFacts& herd, const Newcomer& host);

/// Sentences about the published ports and names that will be on public addresses, and are not now.
std::vector<std::string> newly_public(const HerdFacts& herd, const std::vector<Newcomer>& hosts);

}  // namespace dockherd::cli
