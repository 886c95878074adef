// Values as the labels of volumes. Labels cannot change, so a new version of a value needs a new
// volume. Docker does not sync a new volume to disk.
//
// A prune removes these volumes too, and their users write them again. Driver options would keep
// prunes away, but Docker 20.10 does not start after a power cut has left the options' file empty.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/state/host_daemon.hpp"
#include "agent/store/database.hpp"
#include "agent/store/local_kinds.hpp"

namespace dockherd::agent {

/// The body of POST /volumes/create. Pure.
json volume_for(const LocalKind& kind, const LocalEntry& entry);
/// Nothing for a volume of another kind. Pure.
std::optional<LocalEntry> entry_in(const LocalKind& kind, const json& volume);

class LabelStore {
 public:
  LabelStore(const Daemons& daemons, LocalKind kind) : daemons_(daemons), kind_(kind) {}

  asio::awaitable<Result<std::vector<LocalEntry>>> list() const;
  /// Waits for the daemon to be up, and then lists. Gives up after `most_tries`; 0: never.
  asio::awaitable<Result<std::vector<LocalEntry>>> load(int most_tries = 0) const;
  asio::awaitable<Result<void>> write(std::string name, json value) const;
  asio::awaitable<Result<void>> remove(std::string name) const;
  /// False, too, when the daemon does not answer.
  asio::awaitable<bool> is_missing(std::string name) const;

 private:
  const Daemons& daemons_;
  LocalKind kind_;
};

}  // namespace dockherd::agent
