// `dockherd down`.
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/local_project.hpp"
#include "cli/projects/project_calls.hpp"
#include "cli/projects/project_changes.hpp"
#include "cli/projects/service_target.hpp"
#include "cli/work/cluster_up.hpp"
#include "cli/work/project_options.hpp"
#include "cli/work/work_commands.hpp"

namespace dockherd::cli {

namespace {

class DownCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("PROJECT", named_,
                   "its name or Compose file (default: the project in this folder)");
    add_project_options(app, options_, "-f,--file");
    app.get_option("--file")->allow_extra_args(false);
    app.add_flag("-v,--volumes", with_volumes_, "also delete its volumes, with all their data");
    risks_.declare(app, "deleting volumes");
    app.add_flag("--remove-orphans")
        ->description("accepted for compatibility; this is the default");
  }

  int ask(HerdClient& herd) override {
    if (named_.ends_with(".yaml") || named_.ends_with(".yml")) {
      options_.files.push_back(named_);
    } else if (!named_.empty()) {
      options_.name = named_;
    }
    std::string name = options_.name, cluster = name;
    if (name.empty()) {
      const auto files = find_local_project(options_);
      if (!files) return complain(files.error().message + ": name the project", exit_code::usage);
      const auto file = read_cluster_file(*files, "");
      name = files->name;
      cluster = file ? file->name : name;
    }
    const auto full_name = own_project_name(herd, name);
    if (!full_name) return complain(full_name.error());
    const auto services = read_project(herd, *full_name);
    if (!services || services->empty()) {
      if (herd.action({{"action", "delete-cluster"}, {"name", cluster}})) {
        print(printable("cluster " + cluster) + ": removed\n");
        if (with_volumes_)
          remark("a cluster's named volumes stay: \"docker volume rm\" deletes them");
        return exit_code::done;
      }
      if (const auto target = find_service_target(herd, named_); target && !target->key.empty())
        return complain(named_ +
                            " is a service: use \"dockherd stop\", or take it out of the file and "
                            "run \"dockherd up\"",
                        exit_code::usage);
    }
    const auto removed = remove_project(herd, *full_name, with_volumes_, risks_);
    if (removed) return exit_code::done;
    if (removed.error().code != errc::not_found) return complain(removed.error());
    remark(removed.error().message);
    return exit_code::done;
  }

 private:
  compose::ProjectOptions options_;
  std::string named_;
  bool with_volumes_ = false;
  RiskOptions risks_;
};

}  // namespace

std::unique_ptr<Command> make_down_command() {
  return std::make_unique<DownCommand>();
}

}  // namespace dockherd::cli
