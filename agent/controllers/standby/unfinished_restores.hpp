// Keeps containers from starting on a volume that a restore has begun to fill, also after the agent
// has restarted. It is for volumes of which this host is not the primary; the group's record
// protects the others.
#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/runtime/volume_book.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

class UnfinishedRestores {
 public:
  UnfinishedRestores(Herd& herd, LocalStore& local, VolumeBook& book, const Daemons& daemons);
  void start();

  /// Call this before the volumes are created or changed.
  asio::awaitable<Result<void>> begin(std::set<std::string> volumes);
  asio::awaitable<Result<void>> finish(std::set<std::string> volumes);
  /// The volumes stay blocked until they are restored or removed.
  void fail(const std::set<std::string>& volumes);

 private:
  enum class State { running, interrupted };

  asio::awaitable<void> load();
  asio::awaitable<void> watch_for_removal(std::string volume);
  asio::awaitable<void> note_removal(std::string volume);
  bool is_in(State state, const std::string& volume) const;
  void publish();

  Herd& herd_;
  LocalStore& local_;
  VolumeBook& book_;
  const Daemons& daemons_;
  std::map<std::string, State> volumes_;
  bool is_loaded_ = false;
};

}  // namespace dockherd::agent
