#include "cli/herd/connect_errors.hpp"

namespace dockherd::cli {

bool is_unreached(CURLcode result) {
  return result == CURLE_COULDNT_CONNECT || result == CURLE_COULDNT_RESOLVE_HOST ||
         result == CURLE_SSL_CONNECT_ERROR || result == CURLE_PEER_FAILED_VERIFICATION ||
         result == CURLE_SSL_CACERT_BADFILE || result == CURLE_SSL_CERTPROBLEM;
}

std::optional<std::string> tls_advice(CURLcode result, std::string_view reason) {
  const auto has = [reason](std::string_view words) { return reason.find(words) != reason.npos; };
  if (has("wrong version number")) {
    return "use http:// for a host without TLS, or give the host a certificate";
  }
  if (has("subject name")) return "use a host name that is in its certificate";
  if (has("certificate required"))
    return "provide your client certificate with --tls-cert and --tls-key";
  if (result == CURLE_PEER_FAILED_VERIFICATION) {
    return "use --tls-ca to trust the CA that issued its certificate";
  }
  if (result == CURLE_SSL_CACERT_BADFILE) return "--tls-ca must be a readable PEM file";
  if (result == CURLE_SSL_CERTPROBLEM) {
    return "--tls-cert and --tls-key must be readable PEM files";
  }
  return std::nullopt;
}

}  // namespace dockherd::cli
