// Keeps small values on this host across restarts of the agent. Each value is the label of an empty
// volume, so the agent needs no folder of its own. Labels cannot change: a new version of a value
// is a new volume, after which the old one is removed.
//
// A prune removes these volumes too, and their users write them again. Driver options would keep
// prunes away, but Docker 20.10 does not start after a power cut has left the options' file empty.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

/// How the volumes of one kind of value are recognized. This is a stored format.
struct LocalKind {
  const char* label;
  const char* prefix;  ///< Of the volumes' names.
  /// Whether the volumes have the herd as their owner. Otherwise they have no other label at all.
  /// Either way an operator cannot forge one, because their volumes always get an owner.
  bool has_owner;
};

struct LocalEntry {
  std::string name;  ///< The volume's.
  std::string text;
};

/// The body of POST /volumes/create. Pure.
json volume_for(const LocalKind& kind, const LocalEntry& entry);
/// Nothing for a volume of another kind. Pure.
std::optional<LocalEntry> entry_in(const LocalKind& kind, const json& volume);

class LocalStore {
 public:
  LocalStore(const Daemons& daemons, LocalKind kind) : daemons_(daemons), kind_(kind) {}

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
