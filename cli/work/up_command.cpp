// `dockherd up`.
#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/local_project.hpp"
#include "cli/projects/project_deploy.hpp"
#include "cli/projects/project_wait.hpp"
#include "cli/work/cluster_up.hpp"
#include "cli/work/project_options.hpp"
#include "cli/work/work_commands.hpp"
#include "compose/translation/pre_start.hpp"

namespace dockherd::cli {

namespace {

bool is_file_or_project_folder(const std::filesystem::path& path) {
  std::error_code ignored;
  if (!std::filesystem::is_directory(path, ignored)) return std::filesystem::exists(path, ignored);
  return std::ranges::any_of(
      std::array{"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"},
      [&](const char* name) { return std::filesystem::exists(path / name, ignored); });
}

class UpCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    add_project_options(app, options_, "FILE,-f,--file");
    app.get_option("--file")->description(
        "Compose files, or services to deploy (default: all of compose.yaml)");
    app.add_option("--profile", options_.profiles, "enable the services of this profile")
        ->type_name("NAME")
        ->allow_extra_args(false);
    app.add_option("--scale", scales_, "override the number of replicas")
        ->type_name("SERVICE=N")
        ->allow_extra_args(false);
    app.add_flag("--dry-run", deploy_.images.is_dry_run, "only show what would change");
    app.add_flag("--print", prints_, "only print the resolved project as JSON");
    app.add_flag("--build,!--no-build", deploy_.images.builds,
                 "build images (the default), or reuse the last builds");
    app.add_option("--pull", deploy_.images.pull,
                   "always, missing or never (default: the file's pull_policy)")
        ->check(CLI::IsMember({"always", "missing", "never"}).description(""))
        ->type_name("WHEN");
    app.add_flag("--remove-orphans", deploy_.removes_orphans,
                 "also remove services that came from other files of the project");
    app.add_flag("--overwrite", deploy_.overwrites,
                 "copy local files into volumes even if containers have changed them");
    deploy_.risks.declare(app, "another project's route");
    app.add_flag("--cluster", as_cluster_, "deploy it as a cluster, as x-dockherd does");
    app.add_flag("-d,--detach", detaches_, "do not wait for the services");
    wait_.declare(app);
  }

  int ask(HerdClient& herd) override {
    if (auto taken = take_services(); !taken)
      return complain(taken.error().message, exit_code::usage);
    std::error_code ignored;
    if (options_.files.size() == 1 &&
        std::filesystem::is_directory(options_.files.front(), ignored))
      options_.directory = std::exchange(options_.files, {}).front();
    const auto files = find_local_project(options_);
    if (!files) return complain(files.error().message, exit_code::usage);
    if (!prints_) {
      auto cluster = read_cluster_file(*files, options_.name);
      if (!cluster && as_cluster_) return complain(cluster.error().message, exit_code::usage);
      if (const std::string why = cluster ? why_a_cluster(herd, *cluster) : ""; !why.empty())
        return up_as_cluster(herd, *files, *std::move(cluster), why);
    }
    auto project = load_local_project(*files);
    if (!project) return complain(project.error().message, exit_code::usage);
    if (auto scaled = scale(project->model); !scaled) return complain(scaled.error());
    for (const std::string& warning : project->warnings) remark(warning);
    if (!prints_) return up_as_project(herd, *files, *std::move(project));
    print(project->model.dump(2, ' ', false, json::error_handler_t::replace) + "\n");
    return exit_code::done;
  }

 private:
  /// Takes the arguments that name services out of the files. A file, or a folder with a Compose
  /// file, comes first.
  Result<void> take_services() {
    compose::ProjectOptions rest = options_;
    std::vector<std::string> words;
    std::erase_if(rest.files, [&words](const std::filesystem::path& word) {
      if (is_file_or_project_folder(word)) return false;
      words.push_back(word);
      return true;
    });
    if (words.empty()) return {};
    const auto files = find_local_project(rest);
    const auto project = files ? load_local_project(*files) : files.error();
    if (!project) return files ? Result<void>(project.error()) : Result<void>();
    for (const std::string& word : words) {
      const std::string key =
          word.substr(word.starts_with(files->name + "/") ? files->name.size() + 1 : 0);
      if (project->disabled.contains(key))
        return Error(errc::bad_request, key + " is in a profile that is not active: add --profile");
      if (project->model["services"].contains(key)) deploy_.services.insert(key);
    }
    const auto looks_like_path = [](const std::string& word) {
      return word.find_first_of("./") != word.npos;
    };
    if (deploy_.services.empty() && std::ranges::any_of(words, looks_like_path)) return {};
    if (deploy_.services.size() < words.size())
      return Error(errc::bad_request, "each of these must be a file, or a service of " +
                                          files->name + ": " + shortened(join(words), 300));
    options_ = std::move(rest);
    return {};
  }

  /// Empty when it is none.
  std::string why_a_cluster(HerdClient& herd, const ClusterFile& file) const {
    if (as_cluster_) return "it is deployed as a cluster";
    if (file.has_keys_of_a_cluster()) return "x-dockherd makes it a cluster";
    const auto known = herd.action({{"action", "list-clusters"}, {"name", file.name}});
    if (known)
      return file.name +
             " is a cluster until you remove it with \"dockherd down\", which keeps only its named "
             "volumes";
    if (known.error().docker_status == 0) return "";
    const auto services = read_project_specs(herd, file.name);
    const int status = services ? 0 : services.error().docker_status;
    return status == 501 || status == 503 ? "the agent is too old for anything but a cluster" : "";
  }

  int up_as_cluster(HerdClient& herd, const compose::ProjectFiles& files, ClusterFile file,
                    const std::string& why) const {
    if (!deploy_.services.empty())
      return complain("a cluster is deployed as a whole; " + why, exit_code::usage);
    if (options_.files.size() > 1 || !options_.profiles.empty() || !scales_.empty() ||
        deploy_.images.is_dry_run)
      return complain("a cluster takes one file, and no --profile, --scale or --dry-run; " + why,
                      exit_code::usage);
    if (files.files.size() > 1) remark(files.files[1].string() + " is not read: " + why);
    const auto full_name = own_project_name(herd, files.name);
    const auto services = full_name ? read_project(herd, *full_name) : full_name.error();
    if (services && !services->empty())
      return complain(files.name + " has services, and " + why + ": run \"dockherd down\" first",
                      exit_code::failed);
    return bring_up_cluster(herd, std::move(file), wait_);
  }

  Result<void> scale(json& model) const {
    for (const std::string& given : scales_) {
      const auto [key, number] = halves_of(given, '=');
      if (!model["services"].contains(key) || digits_of(number) < 0)
        return Error(errc::bad_request,
                     "--scale must be a service of the file and a number, such as web=3, got " +
                         quote_json(given));
      model["services"][std::string(key)]["scale"] = digits_of(number);
    }
    return {};
  }

  int up_as_project(HerdClient& herd, const compose::ProjectFiles& files,
                    compose::Project project) const {
    if (project.model["services"].empty())
      return complain(project.disabled.empty()
                          ? "the file has no services"
                          : "all its services have profiles: choose one with --profile",
                      exit_code::usage);
    if (auto done = compose::expand_pre_start(project.model); !done)
      return complain(done.error().message, exit_code::usage);
    ProjectDeploy deploy(herd, files, std::move(project), deploy_);
    const std::chrono::seconds timeout(wait_.seconds);
    const auto release = deploy.run(timeout);
    if (!release) return complain(release.error());
    if (deploy_.images.is_dry_run) return exit_code::done;
    ProjectWait wait{deploy.name(), timeout, *release};
    wait.detaches = detaches_ && !wait_.waits;
    wait.services = deploy.chosen_services();
    const int code =
        wait.detaches && *release == 0 ? exit_code::done : wait_for_project(herd, wait);
    if (code != exit_code::done) return code;
    if (*release != 0) deploy.clean_up();
    for (const std::string& line : deploy.ports()) print(printable(line) + "\n");
    return code;
  }

  compose::ProjectOptions options_;
  DeployOptions deploy_;
  std::vector<std::string> scales_;
  bool prints_ = false, as_cluster_ = false, detaches_ = false;
  ClusterWait wait_;
};

}  // namespace

std::unique_ptr<Command> make_up_command() {
  return std::make_unique<UpCommand>();
}

}  // namespace dockherd::cli
