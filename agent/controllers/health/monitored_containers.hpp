// This host's containers that the agent looks after.
#pragma once

#include <map>

#include "placement/limit_labels.hpp"
#include "programs/net/requests.hpp"

namespace dockherd::agent {

struct MonitoredContainer {
  std::string owner;
  placement::LimitLabels policy;
  bool runs = false;
  bool is_healthy = false;
  bool is_unhealthy = false;
  bool serves_a_move = false;
  std::vector<net::IpAddress> addresses;
  std::optional<TimePoint> signalled;
};

class MonitoredContainers {
 public:
  explicit MonitoredContainers(Herd& herd);

  const std::map<std::string, MonitoredContainer>& all() const { return monitored_; }
  /// See Herd::warn_of().
  void warn(const std::string& id, const FaultKind& kind, const std::string& text);

 private:
  void listed(const docker_client::ContainerSummary& summary);

  Herd& herd_;
  std::map<std::string, MonitoredContainer> monitored_;
};

}  // namespace dockherd::agent
