#include "trust/herd_key.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <system_error>

#include "base/hex.hpp"
#include "base/text_encoding.hpp"
#include "trust/key_file.hpp"

namespace dockherd::trust {

namespace {

/// Whoever can read the key controls the herd: like ssh, refuse a file that others may read.
Result<void> check_private(const std::filesystem::path& file) {
  struct stat found{};
  if (::stat(file.c_str(), &found) != 0) {
    return unusable_key_file(file, "cannot be read: " + std::generic_category().message(errno) +
                                       "; \"dockherd keygen FILE\" makes one");
  }
  if (!S_ISREG(found.st_mode)) return unusable_key_file(file, "is not a file");
  if ((found.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
    return unusable_key_file(file, "may be read or written by others: chmod 600 " + file.string());
  }
  if (::access(file.c_str(), R_OK) != 0) {
    return unusable_key_file(file,
                             "cannot be read: it must belong to the user that runs the agent");
  }
  return {};
}

/// The secret key in a certificate file of ZeroMQ, also when an editor has saved it with a
/// byte-order mark or in UTF-16. Zeros when the file has none.
Secret secret_in(const std::filesystem::path& file) {
  constexpr std::size_t longest = 64u << 10;
  std::string text(longest, '\0');
  std::ifstream in(file, std::ios::binary);
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(std::max<std::streamsize>(in.gcount(), 0)));
  std::string plain = as_utf8(text);
  const Secret secret = secret_key_in(plain).value_or(Secret());
  OPENSSL_cleanse(text.data(), text.size());
  OPENSSL_cleanse(plain.data(), plain.size());
  return secret;
}

bool is_empty(const Secret& secret) {
  return std::ranges::all_of(secret, [](auto byte) { return byte == 0; });
}

}  // namespace

Result<HerdKey> HerdKey::load(const std::filesystem::path& file) {
  if (auto checked = check_private(file); !checked) return checked.error();
  Secret secret{};
  // czmq's own programs keep the secret key in a file of its own beside the public one.
  const std::filesystem::path beside = file.string() + "_secret";
  std::error_code failure;
  if (std::filesystem::exists(beside, failure)) {
    if (auto checked = check_private(beside); !checked) return checked.error();
    secret = secret_in(beside);
  }
  if (is_empty(secret)) secret = secret_in(file);
  if (is_empty(secret)) {
    return unusable_key_file(
        file,
        "is not a ZeroMQ certificate with a secret key; create one with \"dockherd keygen FILE\"");
  }
  return HerdKey(secret);
}

Secret HerdKey::derive(std::string_view purpose, std::string_view bound_to) const {
  // A zero byte keeps ("ab", "c") and ("a", "bc") apart.
  std::string text = "dockherd 1 ";
  text.append(purpose).push_back('\0');
  text.append(bound_to);
  Secret derived{};
  unsigned int size = 0;
  HMAC(EVP_sha256(), secret_.data(), static_cast<int>(secret_.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), derived.data(), &size);
  return derived;
}

std::string HerdKey::id() const {
  const Secret derived = derive("id");
  return hex_of({reinterpret_cast<const char*>(derived.data()), 4});
}

}  // namespace dockherd::trust
