#include "agent/controllers/standby/last_rounds.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// The note's moment for a first copy that has no complete round.
constexpr std::int64_t unfinished_moment = 0;

/// A copy that an old primary has made of its own files is not a round.
CopyMoment newest_known_by(CopyMoment note) {
  return {note.first, std::max(note.second, handed_over_moment)};
}

}  // namespace

void add_standby(VolumeGroup& group, const std::string& host) {
  if (group.standby_on(host) != nullptr) return;
  group.standbys.push_back({host});
  group.last_sent.try_emplace(host, group.epoch, unfinished_moment);
}

void note_last_round(VolumeGroup& group, const std::string& host,
                     std::optional<CopyMoment> latest) {
  const auto old = group.last_sent.find(host);
  const bool has_note = old != group.last_sent.end();
  const StandbyHost* const standby = group.standby_on(host);
  const bool is_whole = standby != nullptr && standby->is_whole;
  // A whole copy that was never reached is protected as unseen.
  if (!latest && (has_note || is_whole)) return;
  if (!latest || *latest == CopyMoment()) {
    // The primary may have forgotten a round, so only the record can tell that there was none.
    const bool is_unfinished = !is_whole && is_noted_as_unfinished(group, host);
    group.last_sent[host] = {group.epoch, is_unfinished ? unfinished_moment : handed_over_moment};
    return;
  }
  // Without a known round in this epoch, any round of this epoch counts as forgotten.
  CopyMoment note = std::max(*latest, CopyMoment(group.epoch, handed_over_moment));
  // Keep a lower note, which the host has not checked yet, unless an older agent has left it.
  if (has_note && old->second.first >= latest->first)
    note = std::min(note, newest_known_by(old->second));
  group.last_sent[host] = note;
}

void drop_standby(VolumeGroup& group, const std::string& host, KnownCopy copy, std::int64_t now) {
  const StandbyHost* const standby = group.standby_on(host);
  if (standby == nullptr) return;
  if (group.policy().standbys == 0) {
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
  // Older agents do not remove the note, so ignore it for a closed copy or one of another epoch.
  return sent != group.last_sent.end() && !copy.is_closed &&
         copy.moment.first == sent->second.first && copy.moment > newest_known_by(sent->second);
}

bool is_noted_as_unfinished(const VolumeGroup& group, const std::string& host) {
  const auto sent = group.last_sent.find(host);
  return sent != group.last_sent.end() && sent->second.second == unfinished_moment;
}

}  // namespace dockherd::agent
