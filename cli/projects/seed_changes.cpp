#include "cli/projects/seed_changes.hpp"

namespace dockherd::cli {

SeedChanges seed_changes(const compose::LocalMount& mount, const SeedManifest& copied,
                         SeedScope scope) {
  const bool is_new_volume = scope == SeedScope::new_volume;
  if (!is_new_volume && !mount.has_contents()) return {copied, {}, {}};
  using Kind = ArchivedFile::Kind;
  SeedChanges changes;
  for (ArchivedFile file : mount.files) {
    if (file.name.empty()) file.name = mount.file_name;
    if (file.name.empty()) {
      // Later its owner and mode are the containers' business, as a database's are.
      if (is_new_volume) changes.written.push_back(std::move(file));
      continue;
    }
    const std::string& mark = changes.manifest[file.name] =
        file.kind == Kind::folder
            ? ""
            : compose::fingerprint_of(file.contents) + ":" + std::to_string(file.mode);
    const auto before = copied.find(file.name);
    if (is_new_volume || (scope == SeedScope::all_files && !mark.empty()) ||
        before == copied.end() || before->second != mark)
      changes.written.push_back(std::move(file));
  }
  for (const auto& [path, mark] : copied) {
    if (!is_new_volume && !mark.empty() && !changes.manifest.contains(path))
      changes.removed.push_back(path);
  }
  return changes;
}

bool is_changed_by_container(const std::string& path, std::string_view contents_in_volume,
                             const SeedManifest& copied, const SeedChanges& changes) {
  const std::string found = compose::fingerprint_of(contents_in_volume);
  const auto has_it = [&](const SeedManifest& manifest) {
    return manifest.contains(path) && manifest.at(path).starts_with(found);
  };
  return !has_it(copied) && !has_it(changes.manifest);
}

}  // namespace dockherd::cli
