#include "trust/user_book.hpp"

#include <algorithm>

#include "base/own_volumes.hpp"
#include "base/split.hpp"
#include "trust/users_file.hpp"

namespace dockherd::trust {

Result<UserBook> UserBook::open(std::filesystem::path file) {
  UserBook book;
  book.file_ = std::move(file);
  if (auto read = book.reload(); !read) return read.error();
  return book;
}

UserBook UserBook::of(Users users) {
  UserBook book;
  book.users_ = std::move(users);
  book.in_use_ = true;
  return book;
}

Result<void> UserBook::reload() {
  if (file_.empty()) return {};
  auto users = read_users_file(file_);
  if (!users) return users.error();
  in_file_ = std::move(*users);
  users_ = change_ ? change_(in_file_) : in_file_;
  in_use_ = true;
  return {};
}

void UserBook::change_by(std::function<Users(Users)> change) {
  change_ = std::move(change);
  if (!file_.empty()) users_ = change_(in_file_);
}

const User* UserBook::find(const std::string& name) const {
  const auto found = users_.find(name);
  return found == users_.end() ? nullptr : &found->second;
}

bool UserBook::has_role(const std::string& name, Role role) const {
  const User* const user = find(name);
  return user != nullptr && user->role == role;
}

bool UserBook::is_admins(const std::string& owner) const {
  if (owner.empty() || !in_use_ || has_role(owner, Role::admin)) return true;
  return transferred_.contains(owner) && !has_role(owner, Role::operator_);
}

Result<Principal> UserBook::vouched_for(const Principal& caller) const {
  if (caller.name.empty()) return caller;
  const User* user = find(caller.name);
  if (user != nullptr) return Principal{caller.name, std::min(caller.role, user->role)};
  if (!in_use_ && caller.is_admin()) return caller;
  return forbidden("the user " + caller.name + " is not in the users file of this host");
}

Error forbidden(std::string message) {
  Error error(errc::docker_refused, std::move(message));
  error.docker_status = 403;
  return error;
}

Result<void> may_take_name(const UserBook& users, const std::string& caller,
                           std::string_view name) {
  name.remove_prefix(name.rfind('/') + 1);  // HOST/NAME.
  if (name.starts_with(home_record_prefix))
    return forbidden("names that begin with " + std::string(home_record_prefix) +
                     " are reserved for the herd");
  for (const std::string own : {"dockherd-ingress", "dockherd-storage-"}) {
    if (name.starts_with(own))
      return forbidden("names that begin with " + own + " are reserved for the herd");
  }
  const std::string_view after_one = halves_of(name, '.').second;
  for (const std::string_view owner :
       {halves_of(after_one, '.').second, name.starts_with("cluster-") ? after_one : ""}) {
    if (owner != caller && users.find(std::string(owner)) != nullptr)
      return forbidden("the name " + std::string(name) + " is reserved for the clusters of " +
                       std::string(owner) + ": choose a name with another ending");
  }
  return {};
}

}  // namespace dockherd::trust
