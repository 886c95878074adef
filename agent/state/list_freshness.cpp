#include "agent/state/list_freshness.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

constexpr std::size_t ids_at_once = 32;              // For more, a list of all costs less.
constexpr std::chrono::milliseconds first_pause{2};  // Each further pause is twice as long.
constexpr std::chrono::milliseconds longest_pause{500};
/// After a container has ended, readers wait for about 0.1 s. The asking goes on for 30 s more.
constexpr unsigned awaited_lists = 7, unawaited_lists = 60;

}  // namespace

void ListFreshness::changed(const std::string& id) {
  Change& change = changes_[id];
  change.newest = ++newest_;
  if (change.oldest == 0) change.oldest = newest_;
  change.due = {};
}

void ListFreshness::replaced(const std::string& id, bool still_exists) {
  if (look_) replaced_.insert(id);
  if (still_exists) {
    changed(id);
  } else {
    changes_.erase(id);
  }
}

void ListFreshness::ended(const std::string& id) {
  changed(id);
  Change& change = changes_[id];
  change.looks_left = awaited_lists + unawaited_lists;
  change.pause = first_pause;
}

void ListFreshness::started(const std::string& id) {
  changed(id);
  changes_[id].looks_left = 0;
}

bool ListFreshness::has(Mark mark) const {
  if (all_oldest_ != 0 && all_oldest_ <= mark) return false;
  return std::ranges::none_of(changes_, [mark](const auto& entry) {
    return entry.second.oldest != 0 && entry.second.oldest <= mark;
  });
}

std::optional<ListFreshness::Look> ListFreshness::begin(TimePoint now) {
  if (look_ || now < not_before_) return std::nullopt;
  Look look;
  for (const auto& [id, change] : changes_)
    if (change.due <= now) look.ids.push_back(id);
  if (look.ids.empty() && all_oldest_ == 0) return std::nullopt;
  if (all_oldest_ != 0 || look.ids.size() > ids_at_once) look.ids.clear();
  look_ = look;
  looked_at_ = newest_;
  replaced_.clear();
  return look;
}

TimePoint ListFreshness::next(TimePoint now) const {
  if (look_) return TimePoint::max();
  TimePoint earliest = all_oldest_ != 0 ? now : TimePoint::max();
  for (const auto& [id, change] : changes_) earliest = std::min(earliest, change.due);
  return std::max(earliest, not_before_);
}

void ListFreshness::answered(TimePoint now,
                             const std::function<bool(const std::string& id)>& runs) {
  std::vector<std::string> ids = look_->ids;
  if (look_->of_all()) {
    for (const auto& [id, change] : changes_) ids.push_back(id);
    if (all_oldest_ != 0) all_oldest_ = all_newest_ <= looked_at_ ? 0 : looked_at_ + 1;
  }
  for (const std::string& id : ids) settle(id, now, runs(id));
  look_.reset();
}

void ListFreshness::settle(const std::string& id, TimePoint now, bool runs) {
  const auto found = changes_.find(id);
  if (found == changes_.end()) return;  // Removed meanwhile.
  Change& change = found->second;
  if (change.newest > looked_at_) {
    change.oldest = std::max(change.oldest, looked_at_ + 1);
  } else if (runs && change.due > now) {
    return;  // A list of all came before this one was due again.
  } else if (runs && change.looks_left > 1) {
    if (--change.looks_left <= unawaited_lists) change.oldest = 0;
    change.due = now + change.pause;
    change.pause = std::min<Duration>(2 * change.pause, longest_pause);
  } else {
    changes_.erase(found);
  }
}

void ListFreshness::failed(TimePoint retry) {
  look_.reset();
  not_before_ = retry;
}

}  // namespace dockherd::agent
