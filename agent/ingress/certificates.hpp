// The certificates of HTTP routes, from a folder that people and programs like certbot write.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "trust/certificate_tls.hpp"

namespace dockherd::agent {

/// The certificates in a folder: "shop.pem" with its key in it, "shop.crt" (or .pem, .cer) with
/// "shop.key", or folders as certbot makes them, with "fullchain.pem" and "privkey.pem".
std::vector<trust::CertificateFiles> find_certificates(const std::filesystem::path& folder);

/// Changes when one of these files has.
std::string certificates_signature(const std::vector<trust::CertificateFiles>& certificates);

/// Replaces the files in `to` by one for each certificate, as HAProxy wants them. Returns what is
/// wrong with those that cannot be used; the others are.
std::vector<std::string> copy_certificates(const std::vector<trust::CertificateFiles>& certificates,
                                           const std::filesystem::path& to);

}  // namespace dockherd::agent
