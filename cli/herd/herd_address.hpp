// Where a host of the herd serves HTTP, as people write it. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "cli/herd/ssh_destination.hpp"

namespace dockherd::cli {

struct HerdAddress {
  std::string base_url;     ///< "http://10.0.0.5:8080"; no path.
  std::string socket_path;  ///< Where it is a unix socket; else empty.

  std::optional<SshDestination> ssh = {};  ///< Where that socket is another host's.

  /// The address as people write it.
  std::string text() const {
    if (ssh) return ssh->url();
    return socket_path.empty() ? base_url : "unix://" + socket_path;
  }
};

/// "HOST", "HOST:PORT", either with http://, https:// or tcp:// before it, "unix:///PATH" or
/// "ssh://[USER@]HOST[:PORT]". The default port is 8080. Without http:// or https:// it is https if
/// `tls` is true. Fails with bad_request.
Result<HerdAddress> parse_herd_address(std::string_view text, bool tls);

/// Several, separated by commas; at least one. If one has https://, that is the default for the
/// others.
Result<std::vector<HerdAddress>> parse_herd_addresses(std::string_view text, bool tls);

}  // namespace dockherd::cli
