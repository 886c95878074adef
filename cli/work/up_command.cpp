// `dockherd up`.
#include <unistd.h>
#include <CLI/CLI.hpp>

#include "base/split.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/work/cluster_wait.hpp"
#include "cli/work/compose_file.hpp"
#include "cli/work/share_upload.hpp"
#include "cli/work/work_commands.hpp"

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

/// In a folder, the file that Compose would take.
std::filesystem::path compose_file_at(const std::filesystem::path& given) {
  std::error_code failure;
  if (!given.empty() && !std::filesystem::is_directory(given, failure)) return given;
  for (const char* name :
       {"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"}) {
    if (std::filesystem::exists(given / name, failure)) return given / name;
  }
  return given / "compose.yaml";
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

class UpCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("FILE,-f,--file", file_,
                   "in Compose's format; else compose.yaml or docker-compose.yml")
        ->type_name("FILE");
    app.add_flag("-d,--detach")->description("as without it");
    app.add_option("-p,--name", name_, "the cluster's; else that in the file, or the file's")
        ->type_name("NAME");
    wait_.declare(app);
  }

  int ask(HerdClient& herd) override {
    file_ = compose_file_at(file_);
    Variables environment;
    for (char** each = environ; *each != nullptr; ++each)
      environment.emplace(halves_of(*each, '='));
    std::set<std::string> unset;
    auto body = read_compose_file(file_, std::move(environment), unset);
    if (!body) return complain(body.error().message, exit_code::usage);
    for (const std::string& variable : unset)
      remark("$" + variable + " is not set here, and so empty; $$ leaves it to the container");
    if (name_.empty()) name_ = text_member(*body, "name");
    if (name_.empty()) name_ = name_of_file(file_);
    const auto folder = take_folder(file_, *body);
    if (!folder) return complain(folder.error().message, exit_code::usage);
    Result<std::string> archive = std::string();
    if (!folder->empty()) archive = pack_folder(*folder);
    if (!archive) return complain(archive.error().message, exit_code::usage);

    const json up{{"action", "up"}, {"name", name_}, {"body", *body}};
    if (!archive->empty()) {
      if (auto done = upload_to_share(herd, up, *std::move(archive)); !done)
        return complain(Error(done.error()).at_field(""));
      remark("what is in " + folder->string() + " has been copied to the shared files");
    }
    const auto answer = herd.action(up);
    if (!answer) return complain(Error(answer.error()).at_field(""));
    remark_on_new(cluster_in(*answer));
    const int code = wait_.tell(herd, *answer);
    for (const auto& [service, settings] : member(*body, "services").items()) {
      if (member(settings, "x-dockherd").contains("job"))
        remark("its job: dockherd job watch " + name_ + "-" + service);
    }
    return code;
  }

 private:
  std::string file_, name_;
  ClusterWait wait_;
};

}  // namespace

std::unique_ptr<Command> make_up_command() {
  return std::make_unique<UpCommand>();
}

}  // namespace dockherd::cli
