// `dockherd volume keep`: chooses between the contents that several hosts have in one volume.
#include <CLI/CLI.hpp>

#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {
namespace {

class VolumeCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("ACTION", action_, "keep")
        ->required()
        ->check(CLI::IsMember({"keep"}).description(""));
    app.add_option("VOLUME", volume_, "HOST/NAME: the contents that stay")->required();
    app.add_flag("-y,--yes", yes_, "do not ask first; needed without a terminal");
  }

  int ask(HerdClient& herd) override {
    const std::size_t slash = volume_.find('/');
    if (slash == volume_.npos)
      return complain("whose contents of " + volume_ + " are to stay? Name them as HOST/" + volume_,
                      exit_code::usage);
    const std::string question = "Keep " + volume_.substr(slash + 1) + " as " +
                                 volume_.substr(0, slash) +
                                 " has it, and delete its contents on all other hosts?";
    if (!yes_ && !somebody_watches())
      return complain("this deletes the volume's contents on all other hosts: add --yes",
                      exit_code::usage);
    if (!yes_ && !confirm(printable(question))) return exit_code::failed;
    const auto reply =
        herd.call({"POST", "/volumes/" + docker_client::url_encode(volume_) + "/keep", "", {}});
    const auto answer = reply ? answer_of(*reply) : reply.error();
    if (!answer) return complain(answer.error());
    for (const json& step : list_member(*answer, "Done")) remark(printable(value_text(step)));
    print(printable(volume_) + "\n");
    return exit_code::done;
  }

 private:
  std::string action_, volume_;
  bool yes_ = false;
};

}  // namespace

std::unique_ptr<Command> make_volume_command() {
  return std::make_unique<VolumeCommand>();
}

}  // namespace dockherd::cli
