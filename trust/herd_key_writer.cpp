// The members of HerdKey that need ZeroMQ's libraries, which the client does not have.
#include <czmq.h>
#include <openssl/crypto.h>
#include <sys/stat.h>

#include <cstring>
#include <memory>

#include "trust/key_file.hpp"

namespace dockherd::trust {

namespace {

struct DestroyCertificate {
  void operator()(zcert_t* certificate) const { zcert_destroy(&certificate); }
};
using Certificate = std::unique_ptr<zcert_t, DestroyCertificate>;

}  // namespace

HerdKey HerdKey::generate() {
  const Certificate certificate(zcert_new());
  Secret secret{};
  std::memcpy(secret.data(), zcert_secret_key(certificate.get()), secret.size());
  return HerdKey(secret);
}

Result<void> HerdKey::save(const std::filesystem::path& file) const {
  std::error_code failure;
  if (std::filesystem::exists(file, failure)) {
    return unusable_key_file(file, "exists already, and is not overwritten");
  }
  std::string public_text(41, '\0');
  std::string secret_text(41, '\0');
  zmq_z85_encode(secret_text.data(), secret_.data(), secret_.size());
  zmq_curve_public(public_text.data(), secret_text.data());
  Secret public_key{};
  zmq_z85_decode(public_key.data(), public_text.c_str());
  const Certificate certificate(zcert_new_from(public_key.data(), secret_.data()));
  zcert_set_meta(certificate.get(), "name", "%s", "dockherd herd key");
  const mode_t before = ::umask(S_IRWXG | S_IRWXO);
  const int saved = zcert_save_secret(certificate.get(), file.c_str());
  ::umask(before);
  OPENSSL_cleanse(secret_text.data(), secret_text.size());
  if (saved != 0 || !std::filesystem::exists(file, failure)) {
    return unusable_key_file(file, "cannot be written");
  }
  return {};
}

}  // namespace dockherd::trust
