#include "agent/controllers/standby/last_rounds.hpp"

#include <algorithm>

namespace dockherd::agent {

void note_last_round(VolumeGroup& group, const std::string& host, CopyMoment latest) {
  // This primary can have forgotten only rounds of its own epoch, beginning with the first.
  CopyMoment note = std::max(latest, CopyMoment(group.epoch, handed_over_moment));
  // An older note has not been checked yet, unless an earlier release has sent rounds since.
  if (const auto old = group.last_sent.find(host);
      old != group.last_sent.end() && old->second.first >= latest.first)
    note = std::min(note, old->second);
  group.last_sent[host] = note;
}

void drop_standby(VolumeGroup& group, const std::string& host, KnownCopy copy, std::int64_t now) {
  const StandbyHost* const standby = group.standby_on(host);
  if (standby == nullptr) return;
  // The comparison needs a container, which cannot start once a first copy has filled the disk.
  const bool has_filled_disk = !standby->is_whole && copy.is_disk_full;
  if (group.policy().standbys == 0 || has_filled_disk) {
    group.last_sent.erase(host);
  } else if (standby->is_whole && !copy.is_whole) {
    pass_over(group, {host}, now);
  } else {
    note_last_round(group, host, copy.latest);
  }
  std::erase_if(group.standbys, [&host](const StandbyHost& each) { return each.host == host; });
}

bool has_forgotten_round(const VolumeGroup& group, const std::string& host,
                         const CopyReport& copy) {
  const auto sent = group.last_sent.find(host);
  // Earlier releases leave the entry when they close the copy, or send it a later epoch's rounds.
  return sent != group.last_sent.end() && !copy.is_closed &&
         copy.moment.first == sent->second.first && copy.moment > sent->second;
}

}  // namespace dockherd::agent
