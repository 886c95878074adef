// `dockherd up`.
#include <unistd.h>
#include <CLI/CLI.hpp>

#include "base/split.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/work/cluster_wait.hpp"
#include "cli/work/compose_file.hpp"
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

class UpCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("FILE", file_, "in Compose's format")->required();
    app.add_option("-p,--name", name_, "the cluster's; else that in the file, or the file's")
        ->type_name("NAME");
    wait_.declare(app);
  }

  int ask(HerdClient& herd) override {
    Variables environment;
    for (char** each = environ; *each != nullptr; ++each)
      environment.emplace(halves_of(*each, '='));
    std::set<std::string> unset;
    const auto body = read_compose_file(file_, std::move(environment), unset);
    if (!body) return complain(body.error().message, exit_code::usage);
    for (const std::string& variable : unset)
      remark("$" + variable + " is not set here, and so empty; $$ leaves it to the container");
    if (name_.empty()) name_ = text_member(*body, "name");
    if (name_.empty()) name_ = name_of_file(file_);
    const auto answer = herd.verb({{"action", "up"}, {"name", name_}, {"body", *body}});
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
