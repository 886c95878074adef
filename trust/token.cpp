#include "trust/token.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <span>
#include <stdexcept>

#include "base/hex.hpp"

namespace dockherd::trust {

namespace {

using Bytes = std::array<unsigned char, 32>;

std::string hex(std::span<const unsigned char> bytes) {
  return hex_of({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

bool is_same(std::string_view left, std::string_view right) {
  return left.size() == right.size() && CRYPTO_memcmp(left.data(), right.data(), left.size()) == 0;
}

}  // namespace

std::string new_token() {
  Bytes bytes{};
  // Without random numbers, the token could be guessed.
  if (RAND_bytes(bytes.data(), static_cast<int>(bytes.size())) != 1) {
    throw std::runtime_error("the system has no random numbers");
  }
  std::string token = std::string(token_prefix) + hex(bytes);
  OPENSSL_cleanse(bytes.data(), bytes.size());
  return token;
}

std::string hash_of(std::string_view token) {
  Bytes digest{};
  EVP_Digest(token.data(), token.size(), digest.data(), nullptr, EVP_sha256(), nullptr);
  return hex(digest);
}

std::string token_time(std::chrono::system_clock::time_point moment) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(moment);
  std::tm parts{};
  char text[32] = "";
  ::gmtime_r(&seconds, &parts);
  std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text;
}

std::optional<Principal> user_of_token(const Users& users, std::string_view token,
                                       std::chrono::system_clock::time_point now) {
  const std::string hash = hash_of(token);
  std::optional<Principal> found;
  for (const auto& [name, user] : users) {
    for (const StoredToken& stored : user.tokens) {
      if (!is_same(stored.sha256, hash) ||
          (!stored.expires.empty() && stored.expires <= token_time(now)) ||
          (!stored.project.empty() && user.role != Role::admin))
        continue;
      found = Principal{name, stored.project.empty() ? user.role : Role::monitor};
      found->project = stored.project;
    }
  }
  return found;
}

std::optional<std::string_view> bearer_token(std::string_view authorization) {
  constexpr std::string_view scheme = "bearer ";
  if (authorization.size() <= scheme.size()) return std::nullopt;
  const bool is_bearer =
      std::equal(scheme.begin(), scheme.end(), authorization.begin(), [](char known, char given) {
        return known == (given >= 'A' && given <= 'Z' ? given - 'A' + 'a' : given);
      });
  if (!is_bearer) return std::nullopt;
  authorization.remove_prefix(scheme.size());
  while (authorization.starts_with(' ')) authorization.remove_prefix(1);
  while (authorization.ends_with(' ')) authorization.remove_suffix(1);
  return authorization;
}

}  // namespace dockherd::trust
