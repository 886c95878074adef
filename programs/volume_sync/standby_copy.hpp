// A standby's copy of some volumes, in a folder of its own. It is always the volumes at one moment:
// the passes of a round go into a journal, and are applied only when the round is whole and synced.
//
//   volumes/NAME   the copy of each volume
//   journal/N      the passes that are not applied yet
//   progress       grows while the first round is received, which has no journal
//   state          see CopyState; replacing it is the commit
#pragma once

#include <sys/types.h>
#include <cstdint>
#include <map>
#include <string>

#include "programs/volume_sync/records.hpp"

namespace dockherd::volume_sync {

struct CopyState {
  std::int64_t epoch = 0;   ///< Grows each time that the volumes get another host.
  std::int64_t moment = 0;  ///< Milliseconds since 1970 by that host's clock. 0: no round is whole.
  std::int64_t taken = 0;   ///< The same moment by this host's clock.
  std::int64_t size = 0;
  std::int64_t last_pass = 0;  ///< Later ones in the journal are of a round that has broken off.
  std::string volumes;         ///< With commas between.
  bool is_closed = false;      ///< Its volumes are being taken into use.

  /// "epoch=1 moment=…".
  std::string text() const;
  bool operator==(const CopyState&) const = default;
};

class StandbyCopy {
 public:
  explicit StandbyCopy(const std::string& folder);

  const CopyState& state() const { return state_; }

  /// Drops a round that has broken off, and tells what the copy has.
  void begin_rounds(RecordWriter& inventory);
  void receive(std::FILE* input);
  /// Takes epoch, moment, taken, size and volumes. Fails if the copy's disk has been rolled back.
  void commit(CopyState round);

  /// Completes the copy. No round changes it as long as this object lives, but they are committed.
  void hold();
  /// Completes the copy, and refuses all further rounds.
  void close();

 private:
  CopyState read_state() const;
  void write_state(CopyState state);
  void note_progress();
  void apply_journal();
  void drop_round();
  void check_room() const;
  void check_not_rolled_back() const;

  OwnedDescriptor folder_, volumes_, journal_;
  CopyState state_;
  std::map<std::string, off_t> passes_;  // The journal's files of this round, and their sizes.
  off_t progress_ = 0;                   // The size that the file `progress` must have.
};

}  // namespace dockherd::volume_sync
