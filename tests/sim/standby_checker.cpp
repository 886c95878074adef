#include "tests/sim/standby_checker.hpp"

#include <fmt/format.h>

#include "base/text.hpp"

namespace dockherd::sim {

namespace {

/// From asking the standbys until the choice is written. A round may arrive meanwhile.
constexpr std::chrono::seconds longest_choice{15};

int last_write_in(const Writes& files) {
  return files.empty() ? 0 : *files.rbegin();
}

}  // namespace

void StandbyChecker::note_writers(const std::set<std::string>& hosts) {
  if (hosts.size() > 1) complaints.insert("two writers: " + join({hosts.begin(), hosts.end()}));
}

void StandbyChecker::note_commit(const std::string& host, const Writes& copy, TimePoint now) {
  commits_[host][now] = last_write_in(copy);
}

void StandbyChecker::note_record(const agent::VolumeGroup& group, TimePoint now) {
  if (!group.is_promoting || !seen_.emplace(std::pair(group.primary, group.epoch), now).second)
    return;
  Choice& choice = choices_[group.primary] = {now, {}};
  for (const agent::StandbyHost& standby : group.standbys) choice.others.push_back(standby.host);
  // A primary that was lost while it took over still has its copy, but cannot be chosen.
  for (const agent::FormerHost& former : group.former) {
    if (former.has_copy && !former.was_primary && former.since == group.former.back().since)
      choice.others.push_back(former.host);
  }
}

void StandbyChecker::note_close(const std::string& host, const Writes& copy) {
  const auto choice = choices_.extract(host);
  if (!choice) return;
  ++promotions;
  if (wanted_.erase(host) > 0) return;
  for (const std::string& other : choice.mapped().others) {
    const auto later = commits_[other].upper_bound(choice.mapped().when - longest_choice);
    if (later != commits_[other].begin() && std::prev(later)->second > last_write_in(copy))
      complaints.insert(fmt::format("{} was chosen with write {}, and {} had {}", host,
                                    last_write_in(copy), other, std::prev(later)->second));
  }
}

void StandbyChecker::check_nothing_is_thrown_away(const std::map<std::string, SimDisk>& disks) {
  Writes found;
  for (const auto& [host, disk] : disks) {
    for (const auto& [path, files] : disk.folders) found.insert(files.begin(), files.end());
  }
  if (std::ssize(found) != writes_)
    complaints.insert(
        fmt::format("{} of {} writes are on no disk", writes_ - std::ssize(found), writes_));
}

}  // namespace dockherd::sim
