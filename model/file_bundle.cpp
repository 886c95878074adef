#include "model/file_bundle.hpp"

#include <algorithm>
#include <map>

#include "base/json_reader.hpp"
#include "base/split.hpp"

namespace dockherd::model {

namespace {

using EntryKind = ArchivedFile::Kind;

constexpr std::size_t longest_bundled_path = 1'024;

bool is_bundle_entry(const json& entry) {
  const auto is_small = [](const json& each) {
    return each.is_number_unsigned() && each <= 0xffff'ffffu;
  };
  return entry.is_array() && entry.size() == 6 && entry[0].is_string() &&
         (entry[1] == 0 || entry[1] == 2 || entry[1] == 5) &&
         std::all_of(entry.begin() + 1, entry.end(), is_small);
}

/// Whether it is new, and directly in a folder of the bundle. So no path leads through a link.
bool has_its_place(const std::string& name, const std::map<std::string, EntryKind>& known) {
  const std::size_t slash = name.rfind('/');
  const std::string last = name.substr(slash + 1);
  const auto folder = known.find(slash == name.npos ? "" : name.substr(0, slash));
  return slash != 0 && !last.empty() && last != "." && last != ".." &&
         name.size() <= longest_bundled_path && name.find('\0') == name.npos &&
         !known.contains(name) && folder != known.end() && folder->second == EntryKind::folder;
}

}  // namespace

std::string bundle_of(const BundledFiles& files) {
  json entries = json::array();
  std::string contents;
  for (const ArchivedFile& file : files) {
    entries.push_back(json::array({file.name, static_cast<char>(file.kind) - '0', file.mode,
                                   file.user, file.group, file.contents.size()}));
    contents += file.contents;
  }
  return dump_json(entries) + "\n" + contents;
}

Result<BundledFiles> files_in_bundle(std::string_view bundle) {
  Error malformed(errc::bad_request, "it is not a bundle of files");
  auto [head, contents] = halves_of(bundle, '\n');
  const auto entries = parse_json(head);
  if (!entries || !entries->is_array() || entries->empty()) return malformed;
  BundledFiles files;
  std::map<std::string, EntryKind> known;
  for (const json& entry : *entries) {
    if (!is_bundle_entry(entry) || entry[5] > contents.size()) return malformed;
    const auto kind = static_cast<EntryKind>('0' + entry[1].get<int>());
    const auto& name = entry[0].get_ref<const std::string&>();
    const auto size = entry[5].get<std::size_t>();
    // The daemon mounts the first, and would follow a link there on the host.
    const bool fits =
        files.empty() ? name.empty() && kind != EntryKind::link : has_its_place(name, known);
    if (!fits || (kind == EntryKind::folder && size > 0)) return malformed;
    known.emplace(name, kind);
    files.push_back({name, std::string(contents.substr(0, size)),
                     entry[2].get<std::uint32_t>() & 0777, entry[3], entry[4], kind});
    contents.remove_prefix(size);
  }
  return files;
}

}  // namespace dockherd::model
