#include "cli/work/cluster_up.hpp"

#include <algorithm>

#include "base/split.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/projects/local_project.hpp"
#include "cli/work/action_commands.hpp"
#include "cli/work/share_upload.hpp"
#include "compose/cluster_file.hpp"

namespace dockherd::cli {

namespace {

/// "flood" for flood.yaml; the folder's name for compose.yaml.
std::string name_of_file(const std::filesystem::path& file) {
  std::string name = file.stem();
  if (name == "compose" || name == "docker-compose")
    name = std::filesystem::absolute(file).lexically_normal().parent_path().filename();
  for (char& letter : name) {
    const auto code = static_cast<unsigned char>(letter);
    letter = std::isalnum(code) != 0 || letter == '_' ? static_cast<char>(std::tolower(code)) : '-';
  }
  return name.erase(0, name.find_first_not_of("-_"));
}

/// The folder that goes into the shared files: x-dockherd.files, which is taken out of the body, or
/// the one beside the file that is called like the share. Empty: none.
Result<std::filesystem::path> take_folder(const std::filesystem::path& file, json& body) {
  const json settings = member(body, "x-dockherd");
  const std::filesystem::path beside = file.parent_path();
  const std::string share = text_member(settings, "share");
  const auto parts = split_at(share, "/");
  if (!settings.contains("files")) {
    std::error_code failure;
    const bool is_there =
        !parts.empty() && std::filesystem::is_directory(beside / parts.back(), failure);
    return is_there ? beside / parts.back() : std::filesystem::path();
  }
  body["x-dockherd"].erase("files");
  const std::string given = text_member(settings, "files");
  if (given == "false") return std::filesystem::path();
  if (given.empty() || share.empty())
    return Error(errc::bad_request,
                 "x-dockherd.files must be a folder or false, and needs a share");
  return beside / given;
}

}  // namespace

bool ClusterFile::has_keys_of_a_cluster() const {
  return !member(body, "x-dockherd").empty() ||
         std::ranges::any_of(member(body, "services"), [](const json& service) {
           return !member(service, "x-dockherd").empty();
         });
}

Result<ClusterFile> read_cluster_file(const compose::ProjectFiles& files, const std::string& name) {
  ClusterFile file{files.files.front(), {}, name, {}};
  auto body = compose::read_cluster_file(files, read_compose_text, file.unset);
  if (!body) return body.error();
  file.body = *std::move(body);
  if (file.name.empty()) file.name = text_member(file.body, "name");
  if (file.name.empty()) file.name = name_of_file(file.path);
  return file;
}

int bring_up_cluster(HerdClient& herd, ClusterFile file, const ClusterWait& wait) {
  for (const std::string& variable : file.unset)
    remark("$" + variable + " is not set here, and so empty; $$ leaves it to the container");
  const auto folder = take_folder(file.path, file.body);
  if (!folder) return complain(folder.error().message, exit_code::usage);
  Result<std::string> archive = std::string();
  if (!folder->empty()) archive = pack_folder(*folder);
  if (!archive) return complain(archive.error().message, exit_code::usage);

  const json up{{"action", "up"}, {"name", file.name}, {"body", file.body}};
  if (!archive->empty()) {
    if (auto done = upload_to_share(herd, up, *std::move(archive)); !done)
      return complain(Error(done.error()).at_field(""));
    remark("what is in " + folder->string() + " has been copied to the shared files");
  }
  const auto answer = herd.action(up);
  if (!answer) return complain(Error(answer.error()).at_field(""));
  print_warnings(*answer);
  remark_on_new(cluster_in(*answer));
  const int code = wait.tell(herd, *answer);
  for (const auto& [service, settings] : member(file.body, "services").items()) {
    if (member(settings, "x-dockherd").contains("job"))
      remark("its job: dockherd job watch " + file.name + "-" + service);
  }
  return code;
}

}  // namespace dockherd::cli
