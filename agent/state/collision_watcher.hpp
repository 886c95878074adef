// Reports when containers on several hosts have got the same name, and when the name is unique
// again: in the log, and to Herd::on_name_collision. Every agent reports what it sees itself.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// Keeps Herd::name_collisions up to date. Sleeps as long as no shared name gains or loses
/// a container. Owned by Node.
class CollisionWatcher {
 public:
  explicit CollisionWatcher(Herd& herd);
  CollisionWatcher(const CollisionWatcher&) = delete;
  CollisionWatcher& operator=(const CollisionWatcher&) = delete;

 private:
  void touch(const std::string& name);
  asio::awaitable<void> watch();
  void log(const std::vector<CollisionChange>& changes) const;
  std::string containers_text(const Resolution& containers) const;

  Herd& herd_;
  bool watching_ = false;
};

}  // namespace dockherd::agent
