// Names that containers of several hosts have. While the herd is connected, name_claims keep names
// unique. But the two sides of a split do not see each other's claims, and the docker command at a
// daemon makes none. Pure: the directory says which names to check, so that a change costs as much
// as it touches, not as much as the herd has.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/state/container_directory.hpp"
#include "base/clock.hpp"

namespace dockherd::agent {

/// Containers on several hosts have got the same name, or this has ended.
struct CollisionChange {
  std::string name;
  bool begins = false;
  Resolution containers;  ///< Those with the name; at the end those that had it.
};

/// Decides which name collisions are shown and reported. Some last only a moment: the
/// notices of a container's removal here and its creation there may arrive in any order, and a lost
/// host that returns first has to retire the containers that run elsewhere. So a collision, and its
/// end, count only once they have lasted.
class NameCollisions {
 public:
  /// `lasting`: how long a collision, or its end, has to be true before it counts.
  explicit NameCollisions(Duration lasting) : lasting_(lasting) {}

  /// The name has gained or lost a container.
  void touch(const std::string& name) { touched_.insert(name); }
  /// Checks the touched names. Returns what has begun or ended, sorted by name, each once.
  std::vector<CollisionChange> look(const ContainerDirectory& directory, TimePoint now);
  /// True when look() has nothing to do until the next touch().
  bool settled() const { return touched_.empty() && changing_.empty(); }

  /// The present collisions: name -> its containers, sorted by id, at most 16.
  const std::map<std::string, Resolution>& standing() const { return standing_; }

 private:
  Duration lasting_;
  std::set<std::string> touched_;
  std::map<std::string, TimePoint> changing_;  // Since when they differ from standing_.
  std::map<std::string, Resolution> standing_;
};

}  // namespace dockherd::agent
