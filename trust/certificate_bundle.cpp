#include "trust/certificate_bundle.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <array>
#include <ctime>

#include "base/host_names.hpp"

namespace dockherd::trust {

namespace {

std::shared_ptr<BIO> reader_of(std::string_view pem) {
  return {BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free};
}

std::int64_t seconds_at(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
}

}  // namespace

bool CertificateFacts::covers(const std::string& name) const {
  return names.contains(name) || names.contains(wildcard_of(name));
}

Result<CertificateBundle> CertificateBundle::read(std::string_view pem) {
  const auto without_password = [](char*, int, int, void*) { return 0; };
  CertificateBundle bundle;
  const auto certificates = reader_of(pem);
  while (X509* const next =
             PEM_read_bio_X509(certificates.get(), nullptr, without_password, nullptr))
    bundle.chain_.emplace_back(next, X509_free);
  bundle.key_.reset(
      PEM_read_bio_PrivateKey(reader_of(pem).get(), nullptr, without_password, nullptr),
      EVP_PKEY_free);
  const bool fits = !bundle.chain_.empty() && bundle.key_ &&
                    X509_check_private_key(bundle.chain_.front().get(), bundle.key_.get()) == 1;
  ERR_clear_error();
  if (!fits)
    return Error(errc::bad_config, "it contains no certificate with its key in PEM format");
  return bundle;
}

CertificateFacts CertificateBundle::facts() const {
  const X509* const own = chain_.front().get();
  CertificateFacts facts{
      {}, seconds_at(X509_get0_notBefore(own)), seconds_at(X509_get0_notAfter(own))};
  const std::shared_ptr<GENERAL_NAMES> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(own, NID_subject_alt_name, nullptr, nullptr)),
      GENERAL_NAMES_free);
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int kind = 0;
    const auto* const name = static_cast<const ASN1_STRING*>(
        GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &kind));
    if (kind != GEN_DNS) continue;
    const unsigned char* const bytes = ASN1_STRING_get0_data(name);
    facts.names.insert(lower_case(std::string(bytes, bytes + ASN1_STRING_length(name))));
  }
  std::array<char, 256> common_name{};
  if (facts.names.empty() && X509_NAME_get_text_by_NID(X509_get_subject_name(own), NID_commonName,
                                                       common_name.data(), common_name.size()) > 0)
    facts.names.insert(lower_case(common_name.data()));
  return facts;
}

bool CertificateBundle::use_in(SSL_CTX* context) const {
  bool is_used = SSL_CTX_use_certificate(context, chain_.front().get()) == 1 &&
                 SSL_CTX_use_PrivateKey(context, key_.get()) == 1;
  for (std::size_t i = 1; i < chain_.size(); ++i)
    is_used = is_used && SSL_CTX_add1_chain_cert(context, chain_[i].get()) == 1;
  return is_used;
}

}  // namespace dockherd::trust
