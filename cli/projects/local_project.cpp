#include "cli/projects/local_project.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/herd/platform.hpp"
#include "cli/herd/programs.hpp"
#include "compose/project_checks.hpp"
#include "compose/project_defaults.hpp"
#include "compose/translation/local_mounts.hpp"

namespace dockherd::cli {

namespace {

using compose::Path;

constexpr std::size_t most_local_bytes = 256u << 20, most_local_files = 10'000;

Error unreadable(const Path& path, const std::string& why) {
  return {errc::bad_request, path.string() + ": " + why};
}

/// Byte for byte. `room` is reduced by its size.
Result<std::string> read_bytes(const Path& file, std::size_t& room) {
  std::error_code failure;
  const std::uintmax_t size = std::filesystem::file_size(file, failure);
  if (failure) return unreadable(file, failure.message());
  if (size > room) return Error(errc::too_large, "");
  room -= size;
  std::ifstream input(file, std::ios::binary);
  std::string bytes(size, '\0');
  if (!input.read(bytes.data(), static_cast<std::streamsize>(size)))
    return unreadable(file, std::strerror(errno));
  return bytes;
}

/// Links are followed at the top only, as by a bind mount. Sockets and devices are left out.
Result<void> read_tree(const Path& path, const std::string& name, model::BundledFiles& files,
                       std::size_t& room) {
  struct stat status{};
  if ((name.empty() ? ::stat(path.c_str(), &status) : ::lstat(path.c_str(), &status)) != 0)
    return errno == ENOENT ? Result<void>() : unreadable(path, std::strerror(errno));
  if (files.size() >= most_local_files) return Error(errc::too_large, "");
  ArchivedFile entry{name, "", status.st_mode & 0777u, status.st_uid, status.st_gid};
  entry.modified = status.st_mtime;
  std::error_code failure;
  std::vector<Path> inside;
  if (S_ISDIR(status.st_mode)) {
    entry.kind = ArchivedFile::Kind::folder;
    for (std::filesystem::directory_iterator each(path, failure), end; !failure && each != end;
         each.increment(failure))
      inside.push_back(each->path());
  } else if (S_ISLNK(status.st_mode)) {
    entry.kind = ArchivedFile::Kind::link;
    entry.contents = std::filesystem::read_symlink(path, failure);
  } else if (S_ISREG(status.st_mode)) {
    auto bytes = read_bytes(path, room);
    if (!bytes) return bytes.error();
    entry.contents = *std::move(bytes);
  } else {
    return name.empty() ? unreadable(path, "a socket or a device cannot be copied to another host")
                        : Result<void>();
  }
  if (failure) return unreadable(path, failure.message());
  files.push_back(std::move(entry));
  std::ranges::sort(inside);
  for (const Path& each : inside) {
    if (auto done = read_tree(each, Path(name) / each.filename(), files, room); !done) return done;
  }
  return {};
}

Result<std::string> contents_of_file(const json& resource, const compose::Variables& variables) {
  if (resource.contains("content")) return find_text(resource, "content");
  if (resource.contains("environment")) {
    const auto value = variables.find(find_text(resource, "environment"));
    if (value != variables.end()) return value->second;
    return Error(errc::bad_request, "$" + find_text(resource, "environment") + " is not set");
  }
  std::size_t room = compose::most_file_bytes;
  auto bytes = read_bytes(find_text(resource, "file"), room);
  if (bytes || bytes.error().code != errc::too_large) return bytes;
  return unreadable(find_text(resource, "file"), "it must be smaller than 1 MiB");
}

bool is_granted(const json& model, const std::string& kind, const std::string& key) {
  for (const json& service : model["services"]) {
    if (kind == "secrets" && compose::auth_secret_of(service) == key) return true;
    for (const json& grant : member_at(service, {kind}))
      if (find_text(grant, "source") == key) return true;
  }
  return false;
}

Result<void> read_seccomp_profiles(const Path& folder, json& service) {
  for (json& option : compose::members_at(service, "security_opt")) {
    const std::string text = option, prefix = "seccomp";
    if (!text.starts_with(prefix + "=") && !text.starts_with(prefix + ":")) continue;
    const std::string file = text.substr(prefix.size() + 1);
    if (file == "unconfined" || file == "builtin") continue;
    const auto profile = read_compose_text(compose::path_in(folder, file));
    const auto parsed = profile ? parse_json(*profile) : profile.error();
    if (!parsed) return about("the seccomp profile " + file, parsed.error());
    option = "seccomp=" + dump_json(*parsed);
  }
  return {};
}

}  // namespace

Result<std::string> read_compose_text(const Path& file) {
  std::error_code ignored;
  // A folder called .env is a Python environment.
  if (std::filesystem::is_directory(file, ignored))
    return Error(errc::not_found, file.string() + " is a folder");
  return read_text_file(file, compose::most_file_bytes);
}

Result<compose::ProjectFiles> find_local_project(const compose::ProjectOptions& options) {
  compose::Variables environment;
  for (char** each = own_environment(); *each != nullptr; ++each)
    environment.emplace(halves_of(*each, '='));
  std::error_code failure;
  const Path start = std::filesystem::current_path(failure);
  if (failure) return unreadable("the working directory", failure.message());
  return compose::find_project_files(options, start, environment, read_compose_text);
}

Result<compose::Project> load_local_project(const compose::ProjectFiles& files) {
  return compose::load_project(files, read_compose_text);
}

Result<void> read_local_facts(const compose::ProjectFiles& files, json& model,
                              compose::ProjectFacts& facts) {
  facts.directory = files.directory;
  std::vector<std::string> names;
  names.reserve(files.files.size());
  for (const Path& file : files.files) names.push_back(file.filename());
  facts.file_names = join(names, ",");
  for (const std::string& source : compose::local_sources_in(model)) {
    std::size_t room = most_local_bytes;
    auto done = read_tree(source, "", facts.local_files[source], room);
    if (!done && done.error().code == errc::too_large)
      return unreadable(source,
                        "a mounted folder can have up to 10,000 files and 256 MiB: put it into the "
                        "image, or use a named volume");
    if (!done) return done;
  }
  for (const std::string kind : {"secrets", "configs"}) {
    for (const auto& [key, resource] : member_at(model, {kind}).items()) {
      if (member_at(resource, {"external"}) == true || !is_granted(model, kind, key)) continue;
      const std::string place = (kind + ".").append(key);
      auto contents = contents_of_file(resource, files.variables);
      if (!contents) return about(place, contents.error());
      facts.contents[place] = *std::move(contents);
    }
  }
  for (json& service : model["services"])
    if (auto done = read_seccomp_profiles(files.directory, service); !done) return done;
  return {};
}

std::string git_commit_of(const std::string& directory) {
  const auto output = ask_program(
      {"git", "-C", directory, "describe", "--always", "--dirty", "--abbrev=12", "--exclude=*"});
  return output && output->code == 0 ? std::string(halves_of(output->out, '\n').first) : "";
}

}  // namespace dockherd::cli
