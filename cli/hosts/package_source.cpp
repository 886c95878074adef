#include "cli/hosts/package_source.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "base/split.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "cli/herd/platform.hpp"
#include "cli/hosts/release_site.hpp"

namespace dockherd::cli {

namespace {

std::optional<Package> package_at(const std::filesystem::path& path,
                                  const std::string& architecture) {
  const std::string file = path.filename();
  const auto parts = split_at(file, "_");
  if (parts.size() != 3 || parts[0] != "dockherd" || parts[2] != architecture + ".deb")
    return std::nullopt;
  return Package{file, std::string(parts[1]), path};
}

/// The youngest first.
std::vector<std::string> packages_nearby() {
  namespace fs = std::filesystem;
  std::error_code failure;
  const fs::path own = own_executable().parent_path();
  std::vector<std::string> paths;
  for (const fs::path& folder :
       {fs::path("."), own / "../package", own / "package", fs::path("/var/cache/dockherd")}) {
    for (fs::directory_iterator each(folder, failure), end; !failure && each != end;
         each.increment(failure)) {
      if (each->path().extension() == ".deb") paths.push_back(each->path());
    }
  }
  std::ranges::sort(paths, std::greater(), [&failure](const std::string& path) {
    return fs::last_write_time(path, failure);
  });
  return paths;
}

Result<Package> package_in(const ReleaseSite& release, const std::string& architecture) {
  for (const auto& [file, checksum] : release.checksums) {
    auto package = package_at(file, architecture);
    if (!package) continue;
    package->path = release.url + "/" + file;
    package->checksum = checksum;
    return *package;
  }
  return Error(errc::not_found,
               "the release at " + release.url + " has no package for " + architecture);
}

/// A client that was built from the sources may have replaced the one of a release.
bool has_own_version(const Package& package) {
  std::string packaged = package.version;
  std::ranges::replace(packaged, '~', '+');
  return packaged == version();
}

}  // namespace

Result<std::string> Package::bytes() const {
  if (host != nullptr) return host->run("cat " + shell_quoted(path));
  if (!checksum.empty()) return download_checked(path, checksum);
  std::ostringstream all;
  if (!(all << std::ifstream(path, std::ios::binary).rdbuf()))
    return Error(errc::bad_config, path + " cannot be read");
  return std::move(all).str();
}

Result<Package> find_package(const HostOptions& options, const std::string& architecture,
                             const RemoteHost* member) {
  const std::vector<std::string>& given = options.packages;
  if (options.release) {
    const auto release = fetch_release(*options.release);
    return release ? package_in(*release, architecture) : release.error();
  }
  const auto kept = given.empty() && member != nullptr ? member->run("ls /var/cache/dockherd/*.deb")
                                                       : Result<std::string>("");
  for (const std::string_view path : split_at(kept ? std::string_view(*kept) : "", "\n")) {
    auto package = package_at(path, architecture);
    if (package) package->host = member;
    if (package) return *package;
  }
  if (const auto release = own_release(); release && given.empty()) {
    auto package = package_in(*release, architecture);
    if (package && has_own_version(*package)) return package;
  }
  for (const std::string& path : given.empty() ? packages_nearby() : given) {
    if (auto package = package_at(path, architecture)) return *package;
  }
  if (!given.empty())
    return Error(errc::bad_request, "--package must name a file dockherd_VERSION_" + architecture +
                                        ".deb, got " + join(given));
  return Error(errc::bad_request,
               "there is no package dockherd_VERSION_" + architecture +
                   ".deb: name it with --package or --release, or build it with ./scripts/package");
}

}  // namespace dockherd::cli
