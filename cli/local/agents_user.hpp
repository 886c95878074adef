// The user that this host's agent runs as, and what that user may do with its files.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace dockherd::cli {

/// The package runs the agent as this user.
inline constexpr const char* packaged_user = "dockherd";

/// Gives this process the rights of another user while it lives; only root may do so. One
/// thread only: rights belong to the whole process.
class ActingAs {
 public:
  /// When there is no such user, the agent is assumed to run as the current user.
  explicit ActingAs(const std::string& user);
  ~ActingAs();
  ActingAs(const ActingAs&) = delete;
  ActingAs& operator=(const ActingAs&) = delete;

  /// Whether this process has the rights of the agent.
  bool succeeded() const { return succeeded_; }

 private:
  bool succeeded_ = true;
  bool changed_ = false;
  std::vector<gid_t> groups_;  ///< The groups to restore.
};

}  // namespace dockherd::cli
