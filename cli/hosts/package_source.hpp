// Finds the package that a host is to get.
#pragma once

#include <string>
#include <vector>

#include "cli/hosts/remote_host.hpp"

namespace dockherd::cli {

struct Package {
  std::string file;  ///< "dockherd_VERSION_ARCH.deb".
  std::string version;
  std::string path;
  const RemoteHost* host = nullptr;  ///< Where `path` is; null: on this machine.

  Result<std::string> bytes() const;
};

/// One of `given`, if there are any. Else that of `member`, so that a new host gets the herd's
/// version. Else the newest in the working directory or where the sources' scripts leave it.
/// `member` may be null, and outlives the result.
Result<Package> find_package(const std::vector<std::string>& given, const std::string& architecture,
                             const RemoteHost* member);

}  // namespace dockherd::cli
