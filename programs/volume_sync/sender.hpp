// Sends volumes in passes, each with what has changed since the one before.
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "programs/volume_sync/inventory.hpp"

namespace dockherd::volume_sync {

/// The bytes that a first pass will about have.
std::uint64_t measure(int folder);

/// Open folders, by the names that the receiver has for them.
using Volumes = std::map<std::string, OwnedDescriptor>;
/// Each folder in `root`.
Volumes volumes_in(int root);

/// What the writers of the volumes do during a pass.
enum class Writers {
  run,  ///< Entries may change and vanish while they are read.
  frozen,
  stopped,
};

struct PassSummary {
  bool has_changes = false;
  bool met_a_writer = false;  ///< An entry has changed after the pass began.
  std::uint64_t size = 0, entries = 0;
};

class Sender {
 public:
  /// A file that has changed within `settles_in` seconds is read again in the next pass.
  Sender(RecordWriter& output, std::int64_t settles_in);

  PassSummary send_pass(const Volumes& volumes, Writers writers);

  /// What the receiver has, in the form that take_inventory() reads.
  void tell_inventory(RecordWriter& output) const;
  void take_inventory(RecordReader& input);

 private:
  struct FirstName {
    std::string path;
    bool is_new = false;  ///< The receiver creates it in this pass, so its links are lost.
  };

  void send_entries(int folder, Inventory& sent);
  void send_removals(int folder, const std::set<std::string>& names, Inventory& sent);
  void send_entry(int folder, const std::string& name, Inventory& sent);
  bool send_as_link(const std::string& name, const Status& status, Inventory& sent);
  void send_special(int folder, const std::string& name, const Status& status, Inventory& sent);
  void send_opened(int entry, const std::string& name, Inventory& sent);
  bool is_as_it_was(const Status& status, const Inventory& sent) const;
  Quiet quiet_of(const Status& status) const;
  void note_writer(const Status& status);
  /// Has the receiver enter the path first.
  RecordWriter& output();
  std::string path_of(const std::string& name) const;

  RecordWriter& output_;
  std::int64_t settles_in_;
  Hashing hashing_;
  Inventory sent_;

  // Of the pass under way.
  Writers writers_ = Writers::run;
  std::int64_t began_ = 0;
  PassSummary summary_;
  bool has_exact_times_ = false;  // The current volume.
  std::vector<std::pair<Record, std::string>> path_;
  std::size_t entered_ = 0;  // How much of the path the receiver has entered.
  std::map<std::pair<dev_t, ino_t>, FirstName> first_names_;
};

}  // namespace dockherd::volume_sync
