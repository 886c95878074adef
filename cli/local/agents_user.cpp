#include "cli/local/agents_user.hpp"

#include <grp.h>
#include <pwd.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

namespace dockherd::cli {

namespace {

constexpr uid_t root = 0;

/// Ends the program when rights could not be changed: with other rights than expected, everything
/// after that would be wrong.
void must(int result) {
  if (result == 0) return;
  std::perror("dockherd: cannot switch to the agent's user");
  std::abort();
}

}  // namespace

ActingAs::ActingAs(const std::string& user) {
  const passwd* const found = ::getpwnam(user.c_str());
  if (found == nullptr || found->pw_uid == ::geteuid()) return;
  succeeded_ = changed_ = ::geteuid() == root && ::getuid() == root;
  if (!changed_) return;
  const uid_t uid = found->pw_uid;
  const gid_t gid = found->pw_gid;
  groups_.resize(static_cast<std::size_t>(::getgroups(0, nullptr)));
  ::getgroups(static_cast<int>(groups_.size()), groups_.data());
  if (::initgroups(user.c_str(), gid) != 0) {
    succeeded_ = changed_ = false;  // Root without its capabilities.
    return;
  }
  // access() checks the real ids, open() the effective ones. The saved ids let us change back.
  must(::setresgid(gid, gid, root));
  must(::setresuid(uid, uid, root));
}

ActingAs::~ActingAs() {
  if (!changed_) return;
  must(::setresuid(root, root, root));
  must(::setresgid(root, root, root));
  must(::setgroups(groups_.size(), groups_.data()));
}

}  // namespace dockherd::cli
