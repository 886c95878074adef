// The shell scripts that change a server. Each is for root, and may be repeated. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/hosts/host_facts.hpp"

namespace dockherd::cli {

/// Takes the package on its input, and keeps it for the next host. `file`:
/// "dockherd_VERSION_ARCH.deb".
std::string install_script(const std::string& file, bool installs_docker);
std::string docker_script();

/// Makes the key, the certificate authority and the files of a new herd in a folder of its own, and
/// writes them out as herd_files_script() does.
std::string new_herd_script();
/// Writes a tar archive of what a new host gets from a member.
std::string herd_files_script();

struct HostIdentity {
  std::string name, address;
  std::string key_file;  ///< Its name in /etc/dockherd.
};

/// Makes the host's certificate, puts the herd's files in place of its own, which go to
/// /var/backups, and starts the agent again.
std::string join_script(const HostIdentity& host);
/// Its input: the text of the host's conf.json, and that archive.
std::string join_input(const std::string& conf, const std::string& files);

/// `in_tunnel`: the herd's traffic all goes through the tunnel.
std::vector<std::string> opening_commands(const HostFacts& facts, bool in_tunnel,
                                          bool serves_clients, std::int64_t network_port,
                                          std::int64_t ingress_port);
/// Runs them, and has them last over a boot.
std::string firewall_script(const std::vector<std::string>& commands);

/// Runs a container in a herd-wide network, which calls each of `others` there. Writes the
/// names of those that do not answer. No image is fetched.
std::string reach_script(const std::vector<std::string>& others);

std::string purge_script();

}  // namespace dockherd::cli
