// What only one host of the herd may do to a restic repository: initialize, prune and check it.
// Hosts take turns by way of a record.
#pragma once

#include "agent/controllers/standby/restic.hpp"

namespace dockherd::agent {

/// The record of one repository's checks, or of its checks that are followed by a prune.
struct RepositoryStatus {
  std::int64_t maintained = 0;  ///< When a host last began one, in seconds since 1970.
  std::string claim;            ///< Identifies that attempt. Empty once it has ended.
  std::string error;            ///< What it found.

  /// Pure.
  bool is_due(std::int64_t now) const;
};
DOCKHERD_JSON_STRUCT(RepositoryStatus, maintained, claim, error)

/// For one backup. `restic` is open.
class RepositoryUpkeep {
 public:
  RepositoryUpkeep(Herd& herd, Store& store, Restic& restic)
      : herd_(herd), store_(store), restic_(restic) {}

  asio::awaitable<Result<void>> create_if_missing();
  /// Checks the repository, and prunes it if `prunes`, unless a host has done the same today. Fails
  /// with what was found last, on whichever host. Call create_if_missing() first.
  asio::awaitable<Result<void>> maintain(bool prunes);

 private:
  asio::awaitable<Result<void>> read_id();
  asio::awaitable<Result<void>> initialize();
  asio::awaitable<Result<void>> lock(std::string key, json own);
  asio::awaitable<Result<void>> run(std::string command);

  Herd& herd_;
  Store& store_;
  Restic& restic_;
  std::string id_;
};

}  // namespace dockherd::agent
