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
    return "call a host without TLS by http://, or give it a certificate";
  }
  if (has("subject name")) return "call the host by a name that its certificate has";
  if (has("certificate required")) return "show your certificate by --tls-cert and --tls-key";
  if (result == CURLE_PEER_FAILED_VERIFICATION) {
    return "name by --tls-ca the authority that its certificate is from";
  }
  if (result == CURLE_SSL_CACERT_BADFILE) return "name by --tls-ca a PEM file that you may read";
  if (result == CURLE_SSL_CERTPROBLEM) {
    return "name by --tls-cert and --tls-key PEM files that you may read";
  }
  return std::nullopt;
}

}  // namespace dockherd::cli
