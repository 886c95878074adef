// The last round that this host has sent to each standby. If a standby has a later round of the
// same primary, this host's disk has gone back in time, as after a snapshot is restored.
#pragma once

#include "agent/runtime/volume_group.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

struct RoundsNote {
  using Stamps = std::map<std::string, std::int64_t>;

  std::int64_t epoch = 0;
  std::int64_t first = 0;                    ///< Earlier rounds were not noted.
  std::map<std::string, std::int64_t> last;  ///< Moments, by standby.
  /// By volume, the moment that was last written beside it. The volumes may be on another disk than
  /// this note, and either disk can be restored without the other.
  Stamps stamps = {};

  /// Takes the stamps that the volumes have now for the truth. Pure.
  void correct(const Stamps& found);
  /// Pure.
  bool is_older_than(const std::string& standby, CopyMoment copy) const;
};
DOCKHERD_JSON_STRUCT(RoundsNote, epoch, first, last, stamps)

class SentRounds {
 public:
  explicit SentRounds(LocalStore& local) : local_(local) {}

  asio::awaitable<void> load();
  /// Null when no round of the group's epoch is noted.
  const RoundsNote* find(const VolumeGroup& group) const;
  /// Must succeed before the standby commits that round.
  asio::awaitable<Result<void>> note(std::string group_id, std::string standby, CopyMoment round,
                                     std::set<std::string> stamped);
  /// See RoundsNote::correct(). Does nothing if a round was noted since `before` was current.
  void correct(const VolumeGroup& group, const RoundsNote::Stamps& before,
               const RoundsNote::Stamps& found);
  /// Call this before a volume is replaced on purpose. The new one has no stamp yet.
  asio::awaitable<void> forget_stamps(std::string group_id);
  asio::awaitable<void> forget(std::string group_id);

 private:
  LocalStore& local_;
  std::map<std::string, RoundsNote> notes_;  // By stored name.
};

}  // namespace dockherd::agent
