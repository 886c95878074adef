// Tells the URL of the setting `webhook` what has ended, failed or got lost.
#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/controllers/workloads/work_parts.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

/// One thread only.
class Webhook {
 public:
  explicit Webhook(const WorkParts& parts) : parts_(parts) {}

  bool is_set() const { return !parts_.herd.settings.webhook.empty(); }
  /// One try. `text` is a sentence, as chat servers take it.
  asio::awaitable<Result<void>> send(std::string event, std::string text, json details) const;
  /// Tries for a minute, in the background.
  void tell(std::string event, std::string text, json details);

  /// Tells of this host's containers that end with an error by themselves.
  void note(const docker_client::DockerEvent& event);
  /// Tells of hosts that have been lost for some seconds.
  void note_losses(bool is_keeper);

 private:
  asio::awaitable<void> insist(std::string event, std::string text, json details);

  const WorkParts& parts_;
  std::size_t under_way_ = 0;
  std::map<std::string, TimePoint> silenced_;  // Containers that were signalled or told of.
  std::set<std::string> lost_;
};

}  // namespace dockherd::agent
