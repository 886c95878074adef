// The copies that this host holds as a standby.
#pragma once

#include <map>
#include <set>
#include <string>
#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/standby/failover_plan.hpp"
#include "agent/controllers/standby/mounted_volumes.hpp"
#include "agent/controllers/standby/volume_tools.hpp"
#include "agent/runtime/volume_book.hpp"
#include "agent/store/label_store.hpp"

namespace dockherd::agent {

/// The label of a copy's volume.
struct CopyNote {
  std::string key, id, volumes;
  std::int64_t term = 0;  ///< The record's at that time.
};
DOCKHERD_JSON_STRUCT(CopyNote, key, id, volumes, term)

class CopyHolder {
 public:
  CopyHolder(Herd& herd, const Store& store, VolumeBook& book, const Daemons& daemons,
             const MountedVolumes& mounted, VolumeTools& tools, ControlLoop& loop);
  void start();

  /// Creates the receiver for the primary of that epoch, and returns its name. `users`: see
  /// VolumeTools::user_range().
  asio::awaitable<Result<std::string>> receive(GroupVersion group, std::int64_t epoch,
                                               std::string users);
  /// Unless it `is_fresh`, an answer of the last seconds will do.
  asio::awaitable<Result<CopyReport>> report(GroupVersion group, bool is_fresh);

  /// Puts the copy into the group's volumes, which get the mark of `epoch`. What they had is kept
  /// under the names for `when`. With a `when` of 0 they are a move's, and are taken as they are.
  asio::awaitable<Result<void>> promote(GroupVersion group, std::int64_t epoch, std::int64_t when);

  /// An empty one in place of any that is there.
  asio::awaitable<Result<void>> create_anew(GroupVersion group);
  asio::awaitable<Result<void>> remove(std::string group_id);
  asio::awaitable<Result<void>> stop_receiver(std::string group_id);
  /// The copy is not removed as long as the result lives, whatever the record says.
  std::shared_ptr<void> hold(const std::string& group_id);
  /// As long as the result lives, promote() calls `end` first.
  std::shared_ptr<void> end_at_promotion(const std::string& group_id, std::function<void()> end);

  /// Copies whose record is not known. Nobody can tell whether they are needed, so they stay.
  std::vector<CopyNote> leftovers() const;

 private:
  asio::awaitable<void> load();
  std::optional<Duration> reconcile();
  bool is_needed(const VolumeGroup& group) const;
  asio::awaitable<Result<ToolAnswer>> read_state(GroupVersion group);
  asio::awaitable<Result<void>> provide(GroupVersion group);
  asio::awaitable<Result<void>> keep_if_newer(GroupVersion group);
  asio::awaitable<Result<void>> remove_if_confirmed(GroupVersion group);
  asio::awaitable<Result<void>> mark_volumes(VolumeTool& tool, GroupVersion group, std::string mark,
                                             std::int64_t when, bool is_closed);

  Herd& herd_;
  const Store& store_;
  VolumeBook& book_;
  const Daemons& daemons_;
  const MountedVolumes& mounted_;
  VolumeTools& tools_;
  ControlLoop& loop_;
  ControlLoop::Controller& controller_;
  LabelStore notes_;
  KeyedMutex changing_;
  KeyedMutex reading_;
  std::weak_ptr<Tool> state_reader_;
  // By the group's id.
  std::map<std::string, CopyNote> copies_;
  std::map<std::string, std::pair<TimePoint, CopyReport>> reports_;
  std::set<std::string> check_failed_;
  std::map<std::string, std::weak_ptr<void>> holds_;
  std::map<std::string, std::weak_ptr<std::function<void()>>> readers_;
};

}  // namespace dockherd::agent
