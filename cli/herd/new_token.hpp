// A user's next token.
#pragma once

#include <string>

#include "base/json_reader.hpp"
#include "trust/users.hpp"
#include "trust/users_file.hpp"

namespace dockherd::cli {

struct NewToken {
  std::string text;
  trust::StoredToken stored;

  /// Adds it to the `changes` of the action change-settings.
  void add_to(json& changes, const std::string& user) const {
    json& entry = changes["token/" + user + "/" + stored.sha256] = trust::limits_of(stored);
    entry.update({{"id", stored.id}, {"created", stored.created}});
  }
};

/// Its id is the first of "t1", "t2"… that the user does not have.
NewToken new_token_for(const trust::User& user);

/// The users in an answer of list-settings. Fails where the herd asks nobody who they are.
Result<trust::Users> users_in(const json& settings);

}  // namespace dockherd::cli
