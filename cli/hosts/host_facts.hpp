// What a server has and lacks, as one script finds it. Pure.
#pragma once

#include <string>
#include <vector>

namespace dockherd::cli {

struct HostFacts {
  std::string system;        ///< "Debian GNU/Linux 12 (bookworm)".
  std::string architecture;  ///< dpkg's word; empty without dpkg or systemd.
  std::string hostname;      ///< Its agent's, if conf.json names one.
  std::string address;       ///< That of its default route.
  std::string package;       ///< The version of dockherd; empty: none.
  std::string key;           ///< The id of the herd's key; empty: none.
  std::string key_file;
  std::string fault;      ///< Why its agent's configuration cannot be read.
  std::string firewall;   ///< Each program that drops packets, one per line; see FirewallNeeds.
  std::string user;       ///< Who has logged in, if that is not root and not in the group docker.
  std::string http_port;  ///< The first free one from 8080.
  bool has_docker = false, has_docker_snap = false;
  bool has_socket = false;   ///< The agent's package is one that has a Unix socket.
  bool has_records = false;  ///< In Docker's volumes, where `host rm` of commit 902a8ba left them.
  bool was_opened = false;   ///< `host add` has opened its firewall.
  std::vector<std::string>
      ports;  ///< Published on all addresses, and not private: "5432/tcp of db".
};

/// For root. It changes nothing.
std::string facts_script();

HostFacts read_facts(std::string_view output);

}  // namespace dockherd::cli
