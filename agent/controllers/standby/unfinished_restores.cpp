#include "agent/controllers/standby/unfinished_restores.hpp"

#include <fmt/format.h>

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds removal_check_interval{2};

}  // namespace

UnfinishedRestores::UnfinishedRestores(Herd& herd, LocalStore& local, VolumeBook& book,
                                       const Daemons& daemons)
    : herd_(herd), local_(local), book_(book), daemons_(daemons) {
  herd.events.volume_removed.connect([this](const std::string& volume) {
    if (volumes_.contains(volume)) herd_.tasks.spawn("removed restore", note_removal(volume));
  });
}

void UnfinishedRestores::start() {
  herd_.tasks.spawn("unfinished restores", load());
}

asio::awaitable<void> UnfinishedRestores::load() {
  const auto entries = co_await local_.load(stored_restores);
  std::set<std::string> volumes;
  for (const LocalEntry& entry : *entries) {
    const std::string volume = entry.name.substr(std::string_view(stored_restores.prefix).size());
    if (volumes_.emplace(volume, State::running).second) volumes.insert(volume);
  }
  is_loaded_ = true;
  fail(volumes);
}

asio::awaitable<Result<void>> UnfinishedRestores::begin(std::set<std::string> volumes) {
  for (const std::string& volume : volumes) {
    if (is_in(State::running, volume))
      co_return Error(errc::busy, "the volume " + volume + " is already being restored");
  }
  std::set<std::string> intact;
  for (const std::string& volume : volumes) {
    if (volumes_.insert_or_assign(volume, State::running).second) intact.insert(volume);
  }
  publish();
  Result<void> done;
  for (const std::string& volume : volumes) {
    if (done) done = co_await local_.write(stored_restores, stored_restores.prefix + volume, true);
  }
  if (done) co_return done;
  for (const std::string& volume : intact) {
    co_await local_.remove(stored_restores, stored_restores.prefix + volume);
    volumes_.erase(volume);
  }
  fail(volumes);
  co_return done;
}

asio::awaitable<Result<void>> UnfinishedRestores::finish(std::set<std::string> volumes) {
  for (const std::string& volume : volumes) {
    if (!volumes_.contains(volume)) continue;
    auto done = co_await local_.remove(stored_restores, stored_restores.prefix + volume);
    if (!done) co_return done;
  }
  for (const std::string& volume : volumes) volumes_.erase(volume);
  publish();
  co_return Result<void>();
}

void UnfinishedRestores::fail(const std::set<std::string>& volumes) {
  for (const std::string& volume : volumes) {
    if (!is_in(State::running, volume)) continue;
    volumes_[volume] = State::interrupted;
    herd_.log->warn("a restore was interrupted volume={}", loggable(volume, 256));
    herd_.tasks.spawn("interrupted restore", watch_for_removal(volume));
  }
  publish();
}

/// No event arrives for a volume that was never created, or was removed while the agent was down.
asio::awaitable<void> UnfinishedRestores::watch_for_removal(std::string volume) {
  while (is_in(State::interrupted, volume)) {
    co_await herd_.clock.sleep_for(removal_check_interval);
    const HostDaemon own = daemons_.own();
    const auto found = co_await own.find("/volumes/" + volume);
    // A failover to this host replaces the files, but cannot remove a volume that is mounted.
    const GroupVersion group = book_.with_volume(volume);
    const bool is_replaced = group != nullptr && group->primary == own.name() && group->epoch > 1 &&
                             !group->is_promoting;
    if (is_replaced || (found && found->is_null())) co_await note_removal(volume);
  }
}

asio::awaitable<void> UnfinishedRestores::note_removal(std::string volume) {
  if (!is_in(State::interrupted, volume)) co_return;
  const auto done = co_await local_.remove(stored_restores, stored_restores.prefix + volume);
  // Another restore may have begun meanwhile.
  if (done && is_in(State::interrupted, volume)) volumes_.erase(volume);
  publish();
}

bool UnfinishedRestores::is_in(State state, const std::string& volume) const {
  const auto found = volumes_.find(volume);
  return found != volumes_.end() && found->second == state;
}

void UnfinishedRestores::publish() {
  if (!is_loaded_) return;
  std::map<std::string, VolumeObstacle> obstacles;
  for (const auto& [volume, state] : volumes_) {
    if (state == State::running) {
      obstacles[volume] = {fmt::format("the volume {} is being restored", volume), true};
    } else {
      obstacles[volume] = {
          fmt::format("the volume {0} on {1} may be incomplete, because a restore was interrupted. "
                      "Restore it again with --to {1}. If you do not need that host's copy, an "
                      "admin can remove it: docker volume rm {1}/{0}",
                      volume, herd_.settings.hostname)};
    }
  }
  book_.set_restoring(std::move(obstacles));
}

}  // namespace dockherd::agent
