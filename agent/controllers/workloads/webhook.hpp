// Posts single events, such as the end of a job, to the URL in the setting `webhook`.
#pragma once

#include <map>

#include <string>

#include "agent/controllers/leader.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

class Webhook {
 public:
  explicit Webhook(Herd& herd);

  bool is_set() const { return !herd_.settings.webhook.empty(); }
  /// One try. `text` is a sentence, as chat servers take it.
  asio::awaitable<Result<void>> send(std::string event, std::string text, json details);
  /// Tries for a minute, in the background.
  void tell(std::string event, std::string text, json details);

 private:
  /// Reports this host's containers that exit with an error without being stopped.
  void note(const docker_client::DockerEvent& event);
  asio::awaitable<void> insist(std::string event, std::string text, json details);

  Herd& herd_;

  std::size_t under_way_ = 0;
  std::map<std::string, TimePoint> silenced_;  // Containers that were signalled or told of.
};

}  // namespace dockherd::agent
