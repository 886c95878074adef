// What only one host of the herd may do to a restic repository: initialize, prune and check it.
// Hosts take turns by way of a record.
#pragma once

#include "agent/controllers/standby/restic.hpp"
#include "base/hex.hpp"

namespace dockherd::agent {

/// The record of one repository's checks, or of its checks that are followed by a prune.
struct RepositoryStatus {
  std::int64_t maintained = 0;  ///< When the last one began or ended, in seconds since 1970.
  std::string claim;            ///< Identifies the attempt that is under way, if any.
  std::string error;            ///< What the last one found.

  bool is_due(std::int64_t now) const;
  /// An old error does not stop the attempt that holds the claim, as it has its own check to go by.
  bool allows_removal(const std::string& own_claim) const;
  /// A failure is always recorded. A success does not replace what another attempt has written.
  void end_attempt(const std::string& own_claim, std::int64_t now, const std::string& found);
};
DOCKHERD_JSON_STRUCT(RepositoryStatus, maintained, claim, error)

/// For one backup. `restic` is open.
class RepositoryUpkeep {
 public:
  RepositoryUpkeep(Herd& herd, Store& store, Restic& restic)
      : herd_(herd), store_(store), restic_(restic), claim_(hex_of(herd.random())) {}

  asio::awaitable<Result<void>> create_if_missing();
  /// Checks the repository, and prunes it if `prunes`, unless a host has done the same today. Fails
  /// with what was found last, on whichever host. Call create_if_missing() first.
  asio::awaitable<Result<void>> maintain(bool prunes);
  /// Runs a command that removes data. Gives up if a check fails while it waits for restic's lock.
  asio::awaitable<Result<void>> remove(std::string command);

 private:
  asio::awaitable<Result<void>> read_id();
  asio::awaitable<Result<void>> initialize();
  asio::awaitable<Result<void>> lock(std::string key, json own);
  /// There are two records, so that volumes that keep all snapshots cannot take every turn.
  std::string status_key(bool prunes) const;
  asio::awaitable<Result<void>> check_and_prune(bool prunes);
  asio::awaitable<Result<void>> record(bool prunes, std::string found);

  Herd& herd_;
  Store& store_;
  Restic& restic_;
  const std::string claim_;
  std::string id_;
};

}  // namespace dockherd::agent
