#include "agent/controllers/standby/volume_stamps.hpp"

#include <algorithm>

#include "base/split.hpp"

namespace dockherd::agent {

VolumeStamps VolumeStamps::from_answer(
    const std::map<std::string, std::string, std::less<>>& values) {
  VolumeStamps stamps;
  for (const auto& [name, value] : values) {
    const auto [kind, standby] = halves_of(name, '-');
    if (kind != "stamp") continue;
    (standby.empty() ? stamps.initial : stamps.sent[std::string(standby)]) = digits_of(value);
  }
  return stamps;
}

std::int64_t VolumeStamps::latest() const {
  std::int64_t found = initial;
  for (const auto& [standby, moment] : sent) found = std::max(found, moment);
  return found;
}

std::string standby_with_newer_copy(const KnownCopies& copies, const GroupStamps& stamps,
                                    std::int64_t epoch) {
  for (const auto& [standby, copy] : copies) {
    for (const auto& [volume, own] : stamps) {
      std::int64_t covered = std::max(handed_over_moment, own.initial);
      if (own.sent.contains(standby)) covered = std::max(covered, own.sent.at(standby));
      if (copy.volumes.contains(volume) && copy.moment > CopyMoment(epoch, covered)) return standby;
    }
  }
  return "";
}

}  // namespace dockherd::agent
