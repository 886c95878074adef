#include "cli/work/share_upload.hpp"

#include "base/text.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

constexpr std::uintmax_t most_packed_bytes = 256u << 20, bytes_of_an_entry = 1'024;

/// The names at its top. "." would give the share this folder's mode.
Result<std::string> names_to_pack(const std::filesystem::path& folder) {
  std::string names;
  std::uintmax_t bytes = 0;
  std::error_code failure;
  for (std::filesystem::recursive_directory_iterator each(folder, failure), end;
       !failure && each != end; each.increment(failure)) {
    std::error_code ignored;
    bytes += bytes_of_an_entry;
    if (!each->is_symlink(ignored) && each->is_regular_file(ignored))
      bytes += each->file_size(ignored);
    if (bytes > most_packed_bytes)
      return Error(errc::too_large,
                   folder.string() + " has more than 256 MiB: copy large files with dockherd scp");
    if (each.depth() == 0) names.append("./").append(each->path().filename()).push_back('\0');
  }
  if (failure) return Error(errc::bad_request, folder.string() + ": " + failure.message());
  return names;
}

}  // namespace

Result<std::string> pack_folder(const std::filesystem::path& folder) {
  auto names = names_to_pack(folder);
  if (!names || names->empty()) return names;
  auto packed = ask_program({"tar", "-cf", "-", "--owner=0", "--group=0", "--numeric-owner", "-C",
                             folder, "--null", "-T", "-"},
                            *names);
  if (!packed) return packed.error();
  if (packed->code != 0)
    return Error(errc::internal, "tar could not pack " + folder.string() + ": " +
                                     std::string(trimmed(packed->errors)));
  return std::move(packed->out);
}

Result<void> upload_to_share(HerdClient& herd, json up, std::string archive) {
  const json question{{"action", "cluster-files"}, {"name", up["name"]}};
  auto offer = herd.action(question);
  if (const int status = offer ? 0 : offer.error().docker_status; status == 404 || status == 409) {
    up["start"] = false;
    if (auto made = herd.action(up); !made) return made.error();
    offer = herd.action(question);
  }
  if (!offer) return offer.error();
  const std::string container = "/containers/" + text_member(*offer, "container");
  const auto reply = herd.call({"PUT", container + "/archive?path=/files", std::move(archive), {}});
  herd.call({"DELETE", container, "", {}});
  if (!reply) return reply.error();
  if (reply->status >= 400) return refusal_of(*reply);
  return {};
}

}  // namespace dockherd::cli
