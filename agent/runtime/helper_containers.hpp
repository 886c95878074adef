// Helper containers. Their image has one file, a program that is embedded in the agent.
#pragma once

#include <string>
#include "agent/network/network_service.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

struct EmbeddedProgram {
  std::string name;
  std::string_view bytes;
};

/// dockherd-files, for jobs and clusters.
EmbeddedProgram shared_fs_program();
/// dockherd-task, for services and for draining.
EmbeddedProgram task_helper_program();

class HelperContainers {
 public:
  HelperContainers(Herd& herd, const Daemons& daemons, NetworkService& networks,
                   EmbeddedProgram program)
      : herd_(herd), daemons_(daemons), networks_(networks), program_(std::move(program)) {}

  HostDaemon daemon() const { return daemons_.own(); }

  /// "dockherd-ROLE-ID-…", different on each host.
  std::string name_for(const std::string& role, const std::string& id) const;
  /// The same, and different each time.
  std::string unique_name_for(const std::string& role, const std::string& id) const;

  /// Takes the place of one of that name. Without a Cmd it cannot run, and serves to reach its
  /// volumes.
  asio::awaitable<Result<void>> create(std::string name, json body) const;
  /// Starts it, too, and waits until it is ready.
  asio::awaitable<Result<void>> run(std::string name, json body) const;
  /// Creates one that cannot run, through which `owner` reaches a volume by Docker's archive calls.
  /// Returns its id.
  asio::awaitable<Result<json>> offer_volume(std::string name, std::string owner, std::string bind,
                                             json labels = json::object()) const;

  /// What a container without a terminal has written; empty when it is gone.
  asio::awaitable<Result<std::string>> output_of(std::string container) const;
  /// Removes the containers, and then the volumes, that have the id of a job or a cluster in their
  /// names.
  asio::awaitable<Result<void>> remove_all_of(std::string id) const;

 private:
  Herd& herd_;
  const Daemons& daemons_;
  NetworkService& networks_;
  EmbeddedProgram program_;
};

}  // namespace dockherd::agent
