#include "compose/translation/local_mounts.hpp"

#include <algorithm>
#include <filesystem>

#include "base/text.hpp"
#include "compose/project_loader.hpp"
#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

namespace {

using FileKind = ArchivedFile::Kind;

/// Leaves room for a task's other files.
constexpr std::size_t most_bytes_that_travel = model::most_file_bytes_of_a_task / 4 * 3;

struct LocalUse {
  bool is_writable = false;
  bool is_written_by_several = false;  ///< Containers of one service.
  bool is_called_data = false;         ///< By x-dockherd.data.
  bool is_called_files = false;
};

Result<std::map<std::string, LocalUse>> local_uses_in(const json& model) {
  std::map<std::string, LocalUse> uses;
  for (const auto& [key, service] : member_at(model, {"services"}).items()) {
    for (const json& mount : member_at(service, {"volumes"})) {
      if (!mount.contains(local_mark)) continue;
      LocalUse& use = uses[find_text(mount, "source")];
      const bool writes = member_at(mount, {"read_only"}) != true;
      use.is_writable |= writes;
      use.is_written_by_several |= writes && !has_one_container(service);
      const json& data = member_at(mount, {"x-dockherd", "data"});
      if (mount.contains("x-dockherd") && (!data.is_boolean() || mount["x-dockherd"].size() != 1))
        return Error(
            errc::bad_request,
            "services." + key + ".volumes.x-dockherd must be {data: true} or {data: false}");
      use.is_called_data |= data == true;
      use.is_called_files |= data == false;
    }
  }
  return uses;
}

/// People keep empty folders in git by such files.
bool is_placeholder(const ArchivedFile& file) {
  return file.name == ".gitkeep" || file.name == ".keep" || file.name == ".gitignore";
}

bool is_folder(const model::BundledFiles& files) {
  return files.empty() || files.front().kind == FileKind::folder;
}

bool is_blank(const model::BundledFiles& files) {
  if (!is_folder(files)) return files.front().contents.empty();
  return files.empty() || std::all_of(files.begin() + 1, files.end(), is_placeholder);
}

bool is_data(const LocalUse& use, const model::BundledFiles& files, bool has_volume) {
  if (use.is_called_data) return true;
  if (use.is_called_files) return false;
  // Its writer may be in a profile that is not active.
  if (!use.is_writable) return has_volume && is_blank(files);
  return has_volume || is_blank(files) || (is_folder(files) && !use.is_written_by_several);
}

/// Takes out what is at that path below the folder, but for the place where it was.
void leave_out(model::BundledFiles& files, const std::string& inner) {
  std::erase_if(files, [&inner](const auto& file) { return file.name.starts_with(inner + "/"); });
}

/// What the user should know of it; empty when it is as they have said.
std::string_view remark_on(const LocalMount& mount, const LocalUse& use, bool has_volume) {
  if (use.is_called_data || use.is_called_files) return "";
  if (mount.volume.empty() && has_volume)
    return "containers now get these from your files, and no longer see what was written to their "
           "volumes: ";
  if (mount.volume.empty() && mount.files.empty())
    return "these do not exist, so containers get empty folders: ";
  if (mount.volume.empty() && use.is_writable)
    return "these are read-only in the containers; add :ro to confirm that, or x-dockherd: {data: "
           "true} to make them writable: ";
  if (mount.volume.empty() || is_blank(mount.files)) return "";
  return use.is_writable ? "these are copied into volumes, which tie their containers to a host; "
                           "with :ro, the containers could run on any host: "
                         : "these are too large to send to every host, so they are copied into "
                           "volumes on one host: ";
}

}  // namespace

std::set<std::string> local_sources_in(const json& model) {
  std::set<std::string> sources;
  for (const json& service : member_at(model, {"services"})) {
    for (const json& mount : member_at(service, {"volumes"}))
      if (mount.contains(local_mark)) sources.insert(find_text(mount, "source"));
  }
  return sources;
}

std::size_t bytes_in_memory(const model::BundledFiles& files) {
  std::size_t bytes = 0;
  for (const auto& file : files)
    bytes += std::max(file.contents.size() + file.name.size(), model::bytes_of_a_bundled_file);
  return bytes;
}

Result<LocalMounts> plan_local_mounts(const json& model, const ProjectFacts& facts,
                                      const ProjectNames& names, std::set<std::string>& remarks) {
  const auto uses = local_uses_in(model);
  if (!uses) return uses.error();
  LocalMounts mounts;
  std::map<std::string, std::string> by_volume;
  std::map<std::string_view, std::set<std::string>> remarked;
  // What is inside of a folder comes before it.
  for (auto each = uses->rbegin(); each != uses->rend(); ++each) {
    const auto& [source, use] = *each;
    const std::filesystem::path path(source);
    const std::string relative = path.lexically_relative(facts.directory);
    const auto found = facts.local_files.find(source);
    LocalMount mount{found == facts.local_files.end() ? model::BundledFiles() : found->second,
                     relative.starts_with("..") || relative == "." ? relative : "./" + relative};
    for (const auto& [inner, other] : mounts) {
      if (other.volume.empty() || !inner.starts_with(source + "/") || !uses->at(inner).is_writable)
        continue;
      leave_out(mount.files, inner.substr(source.size() + 1));
      remarks.insert("what is written to " + other.shown + " does not show in " + mount.shown);
    }
    // The dot keeps it apart from the volumes that the file names.
    const std::string volume =
        names.of(relative == "." ? "project"
                                 : relative.substr(std::min(relative.find_first_not_of("./"),
                                                            relative.size()))) +
        ".local";
    if (is_data(use, mount.files, facts.volumes.contains(volume)) ||
        bytes_in_memory(mount.files) > most_bytes_that_travel) {
      mount.volume = volume;
      if (!is_folder(mount.files) ||
          (mount.files.empty() && facts.volumes_of_one_file.contains(volume)))
        mount.file_name = path.filename();
      for (const auto& [inner, other] : mounts) {
        if (use.is_writable && inner.starts_with(source + "/") && is_folder(other.files) &&
            other.volume.empty())
          remarks.insert("what is written to " + mount.shown + " does not show in " + other.shown);
      }
      if (is_folder(mount.files) && is_blank(mount.files) && !mount.files.empty())
        mount.files.resize(1);
      if (const auto [other, is_new] = by_volume.emplace(volume, mount.shown); !is_new)
        return Error(errc::bad_request, mount.shown + " and " + other->second +
                                            " would both be the volume " + volume + ": rename one");
    }
    if (const auto remark = remark_on(mount, use, facts.volumes.contains(volume)); !remark.empty())
      remarked[remark].insert(mount.shown);
    mounts.emplace(source, std::move(mount));
  }
  for (const auto& [remark, paths] : remarked)
    remarks.insert(std::string(remark) + shortened(join({paths.begin(), paths.end()}), 1'000));
  return mounts;
}

}  // namespace dockherd::compose
