// Bearer tokens, by which users identify themselves. They are created here and stored only as
// hashes.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "trust/users.hpp"

namespace dockherd::trust {

/// What every token begins with, so that one that has got into a file or a log is recognized.
inline constexpr std::string_view token_prefix = "dht_";

/// "dht_" and 64 hexadecimal digits: 256 bits of the system's random numbers.
std::string new_token();

/// SHA-256, as hexadecimal digits. A token has full entropy, so a plain hash is as good as a slow
/// one.
std::string hash_of(std::string_view token);

/// The user who has this token. Always compares it with the hash of every token of every user, each
/// in constant time, so that the time it takes says nothing about them. A token is nobody's once it
/// has expired. So is one for a project if its user is no admin.
std::optional<Principal> user_of_token(const Users& users, std::string_view token,
                                       std::chrono::system_clock::time_point now = {});

/// "2026-11-29T15:00:00Z".
std::string token_time(std::chrono::system_clock::time_point moment);

/// "Bearer TOKEN" (RFC 6750, 2.1): TOKEN. Nothing for any other scheme.
std::optional<std::string_view> bearer_token(std::string_view authorization);

}  // namespace dockherd::trust
