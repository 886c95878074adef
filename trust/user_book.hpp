// The users as they are now: read at the start, and again whenever the file has changed.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "base/error.hpp"
#include "trust/users.hpp"

namespace dockherd::trust {

/// Knows who may call. Owner: the agent; outlives all that use it. One thread only. When
/// the new file is broken, the old users stay.
class UserBook {
 public:
  /// The book of a herd without users.
  UserBook() = default;

  /// Reads the file for the first time.
  static Result<UserBook> open(std::filesystem::path file);
  /// A book of these users, without a file; for tests.
  static UserBook of(Users users);

  /// Reads the file again. When that fails (bad_config), the old users stay.
  Result<void> reload();

  /// From now on the users are what `change` makes of those in the file, also after a reload.
  /// Without a file there are none.
  void change_by(std::function<Users(Users)> change);

  /// There is a users file: whoever calls must be one of its users.
  bool in_use() const { return in_use_; }
  const Users& users() const { return users_; }
  /// As they were read, before change_by().
  const Users& in_file() const { return in_file_; }
  /// Null when there is no such user. Valid until the next reload().
  const User* find(const std::string& name) const;

  /// The users whose objects have passed to the admins. Labels cannot be changed, so those objects
  /// keep the name.
  void set_transferred(std::set<std::string> names) { transferred_ = std::move(names); }
  /// Whether objects with this owner belong to the admins, as those without an owner do.
  bool is_admins(const std::string& owner) const;
  bool has_role(const std::string& name, Role role) const;

  /// The rights that this host gives to a caller whom another agent has vouched for: the lower role
  /// of the two hosts. Fails (403) for a user whom this host does not know. Without a users file,
  /// an admin needs no entry: a certificate has made them one.
  Result<Principal> vouched_for(const Principal& caller) const;

 private:
  std::filesystem::path file_;
  Users in_file_, users_;
  std::function<Users(Users)> change_;
  std::set<std::string> transferred_;
  bool in_use_ = false;
};

/// The error when a user may not do something: 403, and nothing was changed.
Error forbidden(std::string message);

/// Fails (403) when another user's clusters get such names: NODE.CLUSTER.USER for containers and
/// volumes, cluster-CLUSTER.USER for networks. For operators, who could else block them.
Result<void> may_take_name(const UserBook& users, const std::string& caller, std::string_view name);

}  // namespace dockherd::trust
