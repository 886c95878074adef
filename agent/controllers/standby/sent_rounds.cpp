#include "agent/controllers/standby/sent_rounds.hpp"

namespace dockherd::agent {

void RoundsNote::correct(const Stamps& found) {
  for (const bool goes_back : {false, true}) {  // An older volume has the last word.
    for (const auto& [volume, stamp] : found) {
      const auto noted = stamps.find(volume);
      if (noted == stamps.end() || stamp == noted->second || (stamp < noted->second) != goes_back)
        continue;
      const auto adjust = [goes_back, to = stamp](std::int64_t& moment) {
        moment = goes_back ? std::min(moment, to) : std::max(moment, to);
      };
      adjust(first);
      for (auto& [standby, moment] : last) adjust(moment);
      noted->second = stamp;
    }
  }
}

void SentRounds::correct(const VolumeGroup& group, const RoundsNote::Stamps& before,
                         const RoundsNote::Stamps& found) {
  if (const RoundsNote* const rounds = find(group); rounds != nullptr && rounds->stamps == before)
    notes_[stored_rounds.prefix + group.id].correct(found);
}

bool RoundsNote::is_older_than(const std::string& standby, CopyMoment copy) const {
  const auto sent = last.find(standby);
  return copy.first == epoch && copy.second > (sent == last.end() ? first : sent->second);
}

asio::awaitable<void> SentRounds::load() {
  const auto entries = co_await local_.load(stored_rounds);
  for (const LocalEntry& entry : *entries) {
    if (auto stored = struct_from<RoundsNote>(json_or_null(entry.text), entry.name))
      notes_[entry.name] = *std::move(stored);
  }
}

const RoundsNote* SentRounds::find(const VolumeGroup& group) const {
  const auto found = notes_.find(stored_rounds.prefix + group.id);
  return found == notes_.end() || found->second.epoch != group.epoch ? nullptr : &found->second;
}

asio::awaitable<Result<void>> SentRounds::note(std::string group_id, std::string standby,
                                               CopyMoment round, std::set<std::string> stamped) {
  const std::string name = stored_rounds.prefix + group_id;
  RoundsNote& rounds = notes_[name];
  if (rounds.epoch != round.first) rounds = {round.first, round.second, {}};
  rounds.last[standby] = round.second;
  if (!stamped.empty())
    std::erase_if(rounds.stamps,
                  [&stamped](const auto& each) { return !stamped.contains(each.first); });
  for (const std::string& volume : stamped)
    rounds.stamps[volume] = std::max(rounds.stamps[volume], round.second);
  co_return co_await local_.write(stored_rounds, name, rounds);
}

asio::awaitable<void> SentRounds::forget_stamps(std::string group_id) {
  const std::string name = stored_rounds.prefix + group_id;
  if (!notes_.contains(name) || notes_[name].stamps.empty()) co_return;
  notes_[name].stamps.clear();
  co_await local_.write(stored_rounds, name, notes_[name]);
}

asio::awaitable<void> SentRounds::forget(std::string group_id) {
  const std::string name = stored_rounds.prefix + group_id;
  if (notes_.erase(name) > 0) co_await local_.remove(stored_rounds, name);
}

}  // namespace dockherd::agent
