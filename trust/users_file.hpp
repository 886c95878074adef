// The users file: who may use the herd, as JSON that people and `dockherd token` write.
//
//   {"users": {"ann": {"role": "operator",
//                      "tokens": [{"id": "t1", "sha256": "…", "created": "2026-11-29T15:00:00Z"}],
//                      "quota": {"containers": 10, "cpus": 4.0, "memory": "8g"},
//                      "allow": {"mounts": ["/srv/data"]}}}}
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "trust/users.hpp"

namespace dockherd::trust {

/// Unknown keys, wrong types and values out of range are errors (bad_config) that name the place.
Result<Users> parse_users(std::string_view text);

/// The same for a file. One that others than its owner may write is refused, as everybody who can
/// write it can become an admin.
Result<Users> read_users_file(const std::filesystem::path& file);

/// The text that parse_users() reads; defaults are left out.
std::string render_users(const Users& users);

/// The first 8 hexadecimal digits of a hash: the same for equal users, tokens and rights.
std::string id_of(const Users& users);

/// Replaces the file as a whole, so that no reader ever sees half of it. It keeps its mode; a new
/// one gets 0600.
Result<void> write_users_file(const std::filesystem::path& file, const Users& users);

/// The members "expires" and "project" of a token, as far as it has them.
json limits_of(const StoredToken& token);

}  // namespace dockherd::trust
