// How fresh this host's view of its daemon's containers is: which of them to list again, and which
// parts of an answer are already outdated. Pure: no daemon, no clock of its own.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.hpp"

namespace dockherd::agent {

/// Changes are numbered, and the daemon gets one request at a time. Its answer covers the changes
/// that came before the request; later ones need another request. So answers never overtake each
/// other, and however many readers wait, each waits for two answers at most.
class ListFreshness {
 public:
  /// A request to the daemon: its list of these containers, or of all when `ids` is empty.
  struct Look {
    std::vector<std::string> ids;
    bool of_all() const { return ids.empty(); }
  };
  /// The number of the last change at some moment.
  using Mark = std::uint64_t;

  // Called when something happens.

  /// The container has changed, so the daemon lists it differently.
  void changed(const std::string& id);
  /// The container was created, removed or renamed, and we know its new state: an answer to an
  /// earlier request is wrong about it.
  void replaced(const std::string& id, bool still_exists);
  /// The container's process has ended. The daemon may still list it as running, which on a busy
  /// Docker 20.10 lasts for seconds. So it is listed again until that is over. Readers wait for
  /// about 0.1 s at most.
  void ended(const std::string& id);
  /// The container's process runs again, so do not wait until it is listed as ended.
  void started(const std::string& id);
  /// Something may have changed without an event.
  void all_changed() {
    all_newest_ = ++newest_;
    if (all_oldest_ == 0) all_oldest_ = newest_;
  }

  // For those who read the list.

  Mark mark() const { return newest_; }
  /// Whether the answers so far cover all changes up to `mark`.
  bool has(Mark mark) const;
  /// Whether a list of all containers is under way or due.
  bool will_list_all() const { return all_oldest_ != 0; }

  // For the loop that asks the daemon.

  /// The next request, or nothing when one is under way or there is nothing to ask at `now`.
  std::optional<Look> begin(TimePoint now);
  /// When begin() is to be tried again if nothing happens until then; TimePoint::max(): never.
  TimePoint next(TimePoint now) const;
  /// True when the container was replaced() since the request, so that the answer may be wrong
  /// about it.
  bool is_outdated(const std::string& id) const { return replaced_.contains(id); }
  /// The answer has been processed. `runs`: whether it lists the container as running.
  void answered(TimePoint now, const std::function<bool(const std::string& id)>& runs);
  /// There was no answer: begin() repeats the request, but not before `retry`.
  void failed(TimePoint retry);

 private:
  struct Change {
    Mark oldest = 0;  ///< The first change that no answer covers yet; 0: readers need not wait.
    Mark newest = 0;
    unsigned looks_left = 0;  ///< Lists to read before "running" is believed.
    Duration pause{};         ///< Before the next of these lists.
    TimePoint due{};
  };

  void settle(const std::string& id, TimePoint now, bool runs);

  Mark newest_ = 0;
  Mark all_oldest_ = 0;  // The oldest all_changed() that no answer covers yet; 0: there is none.
  Mark all_newest_ = 0;
  std::map<std::string, Change> changes_;
  std::optional<Look> look_;        // Under way.
  Mark looked_at_ = 0;              // newest_ when it began.
  std::set<std::string> replaced_;  // Since then.
  TimePoint not_before_{};
};

}  // namespace dockherd::agent
