// The packages of a release that `scripts/release` has made and somebody has published.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/error.hpp"

namespace dockherd::cli {

struct ReleaseSite {
  std::string url;
  std::map<std::string, std::string> checksums;  ///< SHA-256 in hex, by file name.
};

/// `checksums`: lines as sha256sum writes them. Pure.
ReleaseSite release_site_of(std::string_view url, std::string_view checksums);

/// The release that this client was installed from. Its checksums came with the client.
std::optional<ReleaseSite> own_release();
/// Its checksums come from the site too, so `url` must use HTTPS unless it names this machine.
Result<ReleaseSite> fetch_release(const std::string& url);

/// Fails unless the file has that checksum. Each file is downloaded once.
Result<std::string> download_checked(const std::string& url, const std::string& checksum);

}  // namespace dockherd::cli
