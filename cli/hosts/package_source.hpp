// Finds the package that a host is to get.
#pragma once

#include <string>

#include "cli/hosts/herd_hosts.hpp"
#include "cli/hosts/remote_host.hpp"

namespace dockherd::cli {

struct Package {
  std::string file;  ///< "dockherd_VERSION_ARCH.deb".
  std::string version;
  std::string path;
  const RemoteHost* host = nullptr;  ///< Where `path` is; null: on this machine.
  std::string checksum = {};         ///< If it has one, `path` is a URL.

  Result<std::string> bytes() const;
};

/// The first of: what the options name; the package of `member`, so that a new host gets the herd's
/// version; that of this client's release; the newest in the working directory or in the build.
/// `member` may be null, and outlives the result.
Result<Package> find_package(const HostOptions& options, const std::string& architecture,
                             const RemoteHost* member);

}  // namespace dockherd::cli
