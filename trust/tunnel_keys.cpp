#include "trust/tunnel_keys.hpp"

#include <openssl/evp.h>

#include <memory>
#include <stdexcept>

namespace dockherd::trust {

namespace {

std::string key_in_base64(const Secret& key) {
  std::array<unsigned char, 45> letters{};
  const int size = EVP_EncodeBlock(letters.data(), key.data(), static_cast<int>(key.size()));
  return {letters.begin(), letters.begin() + size};
}

}  // namespace

TunnelKeys tunnel_keys_of(const HerdKey& key, std::string_view hostname) {
  const Secret secret = key.derive("tunnel", hostname);
  const std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> pair(
      EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, secret.data(), secret.size()),
      EVP_PKEY_free);
  Secret shown{};
  std::size_t size = shown.size();
  if (pair == nullptr || EVP_PKEY_get_raw_public_key(pair.get(), shown.data(), &size) != 1)
    throw std::runtime_error("OpenSSL has no X25519");
  return {key_in_base64(secret), key_in_base64(shown)};
}

}  // namespace dockherd::trust
