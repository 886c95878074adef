// Reports to the URL in the setting `webhook` what has ended, failed or been lost.
#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/controllers/leader.hpp"
#include "docker_client/curl_loop.hpp"
#include "docker_client/docker_types.hpp"

namespace dockherd::agent {

class Webhook {
 public:
  Webhook(Herd& herd, const Leader& leader, ControlLoop& loop);

  bool is_set() const { return !herd_.settings.webhook.empty(); }
  /// One try. `text` is a sentence, as chat servers take it.
  asio::awaitable<Result<void>> send(std::string event, std::string text, json details);
  /// Tries for a minute, in the background.
  void tell(std::string event, std::string text, json details);

 private:
  /// Reports this host's containers that exit with an error without being stopped.
  void note(const docker_client::DockerEvent& event);
  /// Tells of hosts that have been lost for some seconds.
  void note_losses(bool is_leader);
  /// Fails unless the answer is a 2xx.
  asio::awaitable<Result<void>> post(std::string url, std::string json_text);
  asio::awaitable<void> insist(std::string event, std::string text, json details);

  Herd& herd_;
  std::optional<docker_client::CurlLoop> curl_;  // Only where a webhook is set.
  std::size_t under_way_ = 0;
  std::map<std::string, TimePoint> silenced_;  // Containers that were signalled or told of.
  std::set<std::string> lost_;
};

}  // namespace dockherd::agent
