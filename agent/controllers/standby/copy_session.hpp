// A sender on this host and a receiver on a standby, which know what the standby has.
#pragma once

#include <functional>
#include "agent/controllers/standby/mounted_volumes.hpp"
#include "agent/controllers/standby/volume_stamps.hpp"
#include "agent/controllers/standby/volume_tools.hpp"
#include "agent/runtime/volume_book.hpp"
#include "base/keyed_mutex.hpp"

namespace dockherd::agent {

struct RoundFigures {
  TimePoint taken{};        ///< The moment that the copy shows.
  std::int64_t moment = 0;  ///< See CopyMoment.
  std::int64_t size = 0;
  std::chrono::microseconds frozen{};
};

/// What a round needs of the primary.
struct RoundContext {
  Herd& herd;
  const MountedVolumes& mounted;
  KeyedMutex& freezing;
  std::function<std::int64_t()> next_moment;
};

/// Lifecycle: open() once, then send() and commit() in turn. It is of no use after a failure.
class CopySession {
 public:
  /// Returns when the standby's copy was taken, or nothing if it has no complete copy.
  asio::awaitable<Result<std::optional<TimePoint>>> open(Herd& herd, VolumeTools& tools,
                                                         HostDaemon standby, GroupVersion group);
  /// Sends all changes up to one moment. `bytes` grows meanwhile.
  asio::awaitable<Result<RoundFigures>> send(const RoundContext& context, GroupVersion group,
                                             std::uint64_t& bytes);
  /// Writes the round's moment beside the volumes; see volume_stamps.hpp.
  asio::awaitable<Result<void>> stamp(const std::string& standby, std::int64_t moment);
  asio::awaitable<Result<void>> commit(GroupVersion group, RoundFigures round, TimePoint now);

  const CopyContents& contents() const { return contents_; }
  VolumeTool& sender() const { return *sender_; }
  /// Whether its sender has failed while the containers may have been frozen.
  bool may_have_frozen() const { return is_freezing_; }
  void close();

 private:
  asio::awaitable<Result<ToolAnswer>> pass(std::string order, std::uint64_t& bytes);
  asio::awaitable<Result<bool>> send_while_running(std::uint64_t& bytes, RoundFigures& round);

  Tool sender_, receiver_;
  CopyContents contents_;
  bool is_freezing_ = false, is_closed_ = false;
};

}  // namespace dockherd::agent
