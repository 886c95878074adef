#include "cli/hosts/package_source.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "base/split.hpp"
#include "base/text.hpp"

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
  const fs::path own = fs::read_symlink("/proc/self/exe", failure).parent_path();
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

}  // namespace

Result<std::string> Package::bytes() const {
  if (host != nullptr) return host->run("cat " + shell_quoted(path));
  std::ostringstream all;
  if (!(all << std::ifstream(path, std::ios::binary).rdbuf()))
    return Error(errc::bad_config, path + " cannot be read");
  return std::move(all).str();
}

Result<Package> find_package(const std::vector<std::string>& given, const std::string& architecture,
                             const RemoteHost* member) {
  const auto kept = given.empty() && member != nullptr ? member->run("ls /var/cache/dockherd/*.deb")
                                                       : Result<std::string>("");
  for (const std::string_view path : split_at(kept ? std::string_view(*kept) : "", "\n")) {
    auto package = package_at(path, architecture);
    if (package) package->host = member;
    if (package) return *package;
  }
  for (const std::string& path : given.empty() ? packages_nearby() : given) {
    if (auto package = package_at(path, architecture)) return *package;
  }
  if (!given.empty())
    return Error(errc::bad_request, "--package must name a file dockherd_VERSION_" + architecture +
                                        ".deb, got " + join(given));
  return Error(errc::bad_request,
               "there is no package dockherd_VERSION_" + architecture +
                   ".deb: name it by --package, or make it by ./scripts/package");
}

}  // namespace dockherd::cli
