#include "trust/sealed_data.hpp"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>
#include <memory>
#include <set>
#include <stdexcept>

#include "base/json_path.hpp"
#include "trust/base64.hpp"

namespace dockherd::trust {

namespace {

constexpr int gcm_nonce_bytes = 12, gcm_tag_bytes = 16;
constexpr std::string_view sealing_purpose = "sealed data";

using Cipher = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

/// Runs AES-256-GCM over `text` in place. Encrypting writes `tag`, and decrypting checks it.
bool run_gcm(bool encrypts, const Secret& key, std::string nonce, std::string& text,
             std::string& tag) {
  const Cipher cipher(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  auto* const bytes = reinterpret_cast<unsigned char*>(text.data());
  int written = 0;
  const auto pass_tag = [&](int direction) {
    return EVP_CIPHER_CTX_ctrl(cipher.get(), direction, gcm_tag_bytes, tag.data()) == 1;
  };
  return cipher &&
         EVP_CipherInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, key.data(),
                           reinterpret_cast<unsigned char*>(nonce.data()), encrypts ? 1 : 0) == 1 &&
         EVP_CipherUpdate(cipher.get(), bytes, &written, bytes, static_cast<int>(text.size())) ==
             1 &&
         (encrypts || pass_tag(EVP_CTRL_GCM_SET_TAG)) &&
         EVP_CipherFinal_ex(cipher.get(), bytes + written, &written) == 1 &&
         (!encrypts || pass_tag(EVP_CTRL_GCM_GET_TAG));
}

std::string encrypted(std::string text, const Secret& key) {
  std::string nonce(gcm_nonce_bytes, '\0'), tag(gcm_tag_bytes, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(nonce.data()), gcm_nonce_bytes) != 1 ||
      !run_gcm(true, key, nonce, text, tag))
    throw std::runtime_error("OpenSSL does not encrypt");
  return to_base64(nonce + text + tag);
}

std::optional<std::string> decrypted(const std::string& stored, const Secret& key) {
  const std::string all = from_base64(stored).value_or("");
  if (all.size() < gcm_nonce_bytes + gcm_tag_bytes) return std::nullopt;
  std::string text = all.substr(gcm_nonce_bytes, all.size() - gcm_nonce_bytes - gcm_tag_bytes);
  std::string tag = all.substr(all.size() - gcm_tag_bytes);
  if (!run_gcm(false, key, all.substr(0, gcm_nonce_bytes), text, tag)) return std::nullopt;
  return text;
}

json wrapped_by_each(const Secret& data_key, const HerdKeys& keys) {
  json wrapped = json::object();
  for (const HerdKey& key : keys)
    wrapped[key.id()] = encrypted({data_key.begin(), data_key.end()}, key.derive(sealing_purpose));
  return wrapped;
}

std::optional<Secret> data_key_of(const json& sealed, const HerdKeys& keys) {
  for (const HerdKey& key : keys) {
    const auto bytes = decrypted(text_at(sealed, {"keys", key.id()}), key.derive(sealing_purpose));
    Secret data_key{};
    if (!bytes || bytes->size() != data_key.size()) continue;
    std::ranges::copy(*bytes, data_key.begin());
    return data_key;
  }
  return std::nullopt;
}

}  // namespace

json seal(std::string_view data, const HerdKeys& keys) {
  if (keys.empty()) return {{"plain", to_base64(data)}};
  Secret data_key{};
  if (RAND_bytes(data_key.data(), static_cast<int>(data_key.size())) != 1)
    throw std::runtime_error("OpenSSL has no random numbers");
  return {{"data", encrypted(std::string(data), data_key)},
          {"keys", wrapped_by_each(data_key, keys)}};
}

Result<std::string> unseal(const json& sealed, const HerdKeys& keys) {
  std::optional<std::string> data;
  if (member_at(sealed, {"plain"}).is_string()) {
    data = from_base64(find_text(sealed, "plain"));
  } else if (const auto data_key = data_key_of(sealed, keys)) {
    data = decrypted(find_text(sealed, "data"), *data_key);
  } else {
    return Error(errc::declined, "it is encrypted with a herd key that this host does not have");
  }
  if (!data) return Error(errc::internal, "its stored data is damaged");
  return *std::move(data);
}

std::optional<json> resealed(const json& sealed, const HerdKeys& keys, OtherKeys others) {
  const json& wrapped = member_at(sealed, {"keys"});
  std::set<std::string> ids;
  for (const HerdKey& key : keys) ids.insert(key.id());
  const bool has_all =
      std::ranges::all_of(ids, [&wrapped](const std::string& id) { return wrapped.contains(id); });
  if (keys.empty() || (has_all && (others == OtherKeys::kept || wrapped.size() == ids.size())))
    return std::nullopt;
  const auto data_key = data_key_of(sealed, keys);
  if (!data_key) {
    const auto plain = unseal(sealed, keys);
    return plain ? std::optional(seal(*plain, keys)) : std::nullopt;
  }
  json all = others == OtherKeys::kept ? wrapped : json::object();
  all.update(wrapped_by_each(*data_key, keys));
  return json{{"data", find_text(sealed, "data")}, {"keys", std::move(all)}};
}

}  // namespace dockherd::trust
