// Takes hosts that do not answer out of this host's traffic at the first suspicion, and has the
// tunnel relay around a broken link. Both are cheap to undo, and neither replaces a task.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/ingress/ingress_service.hpp"

namespace dockherd::agent {

class LinkWatcher {
 public:
  /// Does nothing without `links`.
  LinkWatcher(Herd& herd, const NetworkService& networks, const IngressService& ingress,
              LinkPort* links, ControlLoop& loop);

 private:
  Duration reconcile();
  void check_next_links();
  void find_silent_hosts();
  void relay_broken_links();
  asio::awaitable<Result<void>> drop_session(std::string host);
  asio::awaitable<Result<void>> read_broken_links();

  Herd& herd_;
  const NetworkService& networks_;
  const IngressService& ingress_;
  LinkPort* links_;
  ControlLoop& loop_;
  NodeId last_checked_;
  TimePoint last_round_{}, next_reading_{};
  bool has_skipped_round_ = false;
  std::map<NodeId, TimePoint> relay_at_;  // For silent hosts.
};

}  // namespace dockherd::agent
