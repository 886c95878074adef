// Keeps the standbys of this host's volumes: chooses them, and sends each a round at its interval.
#pragma once

#include <map>
#include <memory>
#include <string>
#include "agent/controllers/standby/copy_session.hpp"
#include "agent/controllers/standby/last_rounds.hpp"
#include "agent/controllers/standby/primary_guard.hpp"
#include "agent/controllers/standby/standby_chooser.hpp"
#include "agent/controllers/standby/standby_plan.hpp"
#include "agent/controllers/workloads/webhook.hpp"

namespace dockherd::agent {

/// What a primary says of one of its standbys.
struct StandbyReport {
  double age = -1;  ///< Seconds; -1: it has no whole copy, or has not been reached yet.
  std::int64_t size = 0;
  std::uint64_t rounds = 0, sent = 0;  ///< Since this agent's start.
  std::uint64_t last_sent = 0;         ///< In the round under way, or else in the last.
  double frozen = 0;                   ///< Seconds, in the last round that had changes.
  std::string error, warning;
  bool lacks_images = false;  ///< Also while that is not known yet.
};
DOCKHERD_JSON_STRUCT(StandbyReport, age, size, rounds, sent, last_sent, frozen, error, warning,
                     lacks_images)

class Replicator {
 public:
  Replicator(Herd& herd, const Store& store, VolumeBook& book, const Daemons& daemons,
             const MountedVolumes& mounted, VolumeTools& tools, PrimaryGuard& guard,
             StandbyChooser& chooser, Webhook& webhook, ControlLoop& loop);

  /// A round now, whose moment is after this call. `host` may be this one, for a backup; end its
  /// session afterwards.
  asio::awaitable<Result<void>> round(std::string key, std::string host, std::uint64_t& bytes);
  /// The volumes' contents have been replaced, so each standby needs a round now. Waits for those
  /// that have a whole copy, and returns a sentence for each that still has the old contents.
  asio::awaitable<std::vector<std::string>> replace_copies(GroupVersion group,
                                                           std::uint64_t& bytes);
  /// Brings all standbys up to date, because this host may be shutting down.
  asio::awaitable<void> send_last_rounds(TimePoint deadline);
  void end_session(const KnownGroup& group, const std::string& host);
  /// Gives a standby the images. Fails also when the containers could not start there.
  asio::awaitable<Result<void>> prepare(GroupVersion group, std::string host);
  /// The host is a standby, and stays one as long as the result lives.
  asio::awaitable<Result<std::shared_ptr<void>>> need_standby(GroupVersion group, std::string host);
  /// Fills VolumeGroup::last_sent before a handover, because the next primary cannot know it.
  void note_last_rounds(const KnownGroup& group, VolumeGroup& next);
  /// Takes the host out of the standbys of `next`.
  void drop(const KnownGroup& group, const std::string& host, VolumeGroup& next);

  StandbyReport report(const KnownGroup& group, const std::string& host) const;
  /// Why it has fewer standbys than it asks for; else empty.
  std::string shortage(const KnownGroup& group) const;

 private:
  struct Copy {
    std::shared_ptr<CopySession> session;
    TimePoint known_since{}, due{}, prepare_due{};
    TimePoint made_due = TimePoint::min();  // A round that began earlier does not put `due` off.
    Duration interval{};                    // At the last look, to notice a shorter one.
    std::optional<TimePoint> taken, failing_since;
    StandbyReport report;
    std::optional<CopyMoment> latest;       // Of the last round found on the standby or sent to it.
    bool may_have_bounds = false;           // The record may have `at_most` or `last_sent` for it.
    std::vector<std::string> prepared_for;  // The ids of containers.
    std::set<std::string> images;           // The ids of those that it has been given.
    std::weak_ptr<void> need;
  };
  struct Replication {
    std::int64_t epoch = 0, last_moment = 0;
    std::map<std::string, std::shared_ptr<Copy>> copies;
    std::map<std::string, TimePoint> avoided;  // Hosts that have failed as a standby, and when.
    std::string shortage;
  };

  static bool lacks_images(const VolumeGroup& group, const Copy& copy);
  std::optional<Duration> reconcile();
  std::shared_ptr<Replication> replication_of(const KnownGroup& group);
  std::shared_ptr<Copy> copy_of(const KnownGroup& group, const std::string& host);
  void make_due(const KnownGroup& group, const std::string& host);
  void tend(const GroupVersion& group);
  StandbySight sight_of(const KnownGroup& group, const StandbyHost& standby);
  asio::awaitable<Result<void>> change_standbys(GroupVersion group,
                                                std::vector<StandbySight> sights);
  KnownCopy copy_to_note(const KnownGroup& group, const std::string& host);
  void tell_changes(const KnownGroup& group, const std::vector<StandbySight>& sights);
  asio::awaitable<Result<void>> scheduled_round(std::string key, std::string host);
  asio::awaitable<Result<void>> compare_with_copy(const GroupVersion& group,
                                                  const std::string& host,
                                                  const CopySession& session);
  asio::awaitable<Result<void>> send_round(GroupVersion group, std::string host, Copy& copy,
                                           std::uint64_t& bytes);
  asio::awaitable<Result<void>> set_bounds(GroupVersion group, std::string host, CopyMoment limit);
  asio::awaitable<Result<void>> clear_bounds(GroupVersion group, std::string host);
  asio::awaitable<Result<void>> record_unseen(GroupVersion group, std::set<std::string> hosts);
  std::int64_t next_moment(Replication& replication, const KnownGroup& group) const;

  Herd& herd_;
  const Store& store_;
  VolumeBook& book_;
  const Daemons& daemons_;
  const MountedVolumes& mounted_;
  VolumeTools& tools_;
  PrimaryGuard& guard_;
  StandbyChooser& chooser_;
  Webhook& webhook_;
  ControlLoop& loop_;
  KeyedMutex rounds_;
  std::map<std::string, std::shared_ptr<Replication>> replications_;  // By the group's id.
};

}  // namespace dockherd::agent
