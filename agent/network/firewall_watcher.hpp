// Knows what this host's firewall has lately dropped of the herd's traffic, for `dockherd doctor`.
#pragma once

#include "agent/network/link_port.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

class FirewallWatcher {
 public:
  explicit FirewallWatcher(Herd& herd) : herd_(herd) {}

  /// `links` outlives the host's tasks.
  void start(LinkPort& links);

  /// {"program", "drops": [KIND], "network_port", "ingress_port", "agent_ports"} with the words of
  /// firewall_report; null when nothing has been dropped.
  json report() const;

 private:
  struct Dropped {
    std::int64_t packets = 0;
    TimePoint last{};
  };

  asio::awaitable<void> run(LinkPort& links);
  void take(std::vector<std::string> words);

  Herd& herd_;
  net::CountDropped ports_;
  std::string program_;
  bool lacks_dockers_rules_ = false;
  std::map<std::string, Dropped> dropped_;  // By kind.
};

}  // namespace dockherd::agent
