// What must hold of a volume with standbys, whatever fails. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/runtime/volume_group.hpp"
#include "tests/sim/sim_disks.hpp"

namespace dockherd::sim {

class StandbyChecker {
 public:
  /// The hosts on which a container runs that the herd has started on the volume.
  void note_writers(const std::set<std::string>& hosts);
  /// A container writes to these files.
  void note_write(Writes& files) { files.insert(++writes_); }
  void note_commit(const std::string& host, const Writes& copy, TimePoint now);
  /// A version of the record that a host has stored. It need not count.
  void note_record(const agent::VolumeGroup& group, TimePoint now);
  /// A user has chosen this host for the next failover, so it need not have the latest write.
  void note_wanted(const std::string& host) { wanted_.insert(host); }
  /// A host takes its copy into use, or keeps it aside.
  void note_close(const std::string& host, const Writes& copy);

  /// In the end each write is on some disk.
  void check_nothing_is_thrown_away(const std::map<std::string, SimDisk>& disks);

  std::set<std::string> complaints;
  int promotions = 0;

 private:
  struct Choice {
    TimePoint when;
    std::vector<std::string> others;  // The standbys that were not chosen.
  };

  int writes_ = 0;
  std::map<std::string, std::map<TimePoint, int>> commits_;  // By host; the last write of each.
  std::map<std::pair<std::string, std::int64_t>, TimePoint> seen_;
  std::map<std::string, Choice> choices_;  // By the host that was chosen.
  std::set<std::string> wanted_;
};

}  // namespace dockherd::sim
