#include "cli/hosts/host_command.hpp"

#include <CLI/CLI.hpp>

#include "cli/hosts/herd_hosts.hpp"
#include "cli/output/complaint.hpp"

namespace dockherd::cli {

namespace {

class HostCommand final : public Command {
 public:
  void declare(CLI::App& app) override {
    app.require_subcommand(1);
    CLI::App& adds = declare_action(
        app, "add", "Adds servers to the herd; the first one creates it.", add_hosts);
    adds.add_option("HOST", options_.hosts, "[USER@]HOST[:PORT], as for ssh")->required();
    declare_packages(adds);
    adds.add_option("--name", options_.name, "its name in the herd (default: the machine's)")
        ->type_name("NAME");
    adds.add_option("--address", options_.address,
                    "address at which other hosts reach it (default: the one ssh uses)")
        ->type_name("IP");
    adds.add_flag("--private-ports", options_.has_private_ports,
                  "do not publish its ports on the other hosts' public addresses");
    CLI::App& removes =
        declare_action(app, "rm", "Drains hosts, and uninstalls dockherd from them.", remove_hosts);
    removes.add_option("HOST", options_.hosts, "its name, or [USER@]HOST[:PORT]")->required();
    removes.add_flag("-f,--force", options_.is_forced,
                     "remove it even if it does not answer, or a container cannot move");
    CLI::App& upgrades =
        declare_action(app, "upgrade", "Installs a new package, host by host.", upgrade_hosts);
    upgrades.add_option("HOST", options_.hosts,
                        "its name, or [USER@]HOST[:PORT] (default: all hosts)");
    declare_packages(upgrades);
    upgrades.add_flag("--allow-downgrade", options_.allows_downgrade,
                      "also install a package that is older than a host's");
  }

  int run() override {
    if (options_.release && !options_.packages.empty())
      return complain("use either --package or --release", exit_code::usage);
    return action_(options_);
  }

 private:
  using Action = int (*)(const HostOptions&);

  CLI::App& declare_action(CLI::App& app, const char* name, const char* help, Action action) {
    CLI::App& command = *app.add_subcommand(name, help);
    command.callback([this, action] { action_ = action; });
    command
        .add_option("--context", options_.context,
                    "the herd's name (default: the one in use, or herd)")
        ->type_name("CONTEXT");
    command.add_flag("-y,--yes", options_.is_confirmed,
                     "do not ask first; needed without a terminal");
    command.add_flag("--dry-run", options_.is_dry_run, "only show what it would do");
    return command;
  }

  void declare_packages(CLI::App& command) {
    command
        .add_option("--package", options_.packages,
                    "dockherd_VERSION_ARCH.deb; once for each architecture")
        ->type_name("FILE")
        ->allow_extra_args(false)
        ->check(CLI::ExistingFile.description(""));
    command
        .add_option("--release", options_.release,
                    "download the packages from this published release")
        ->type_name("URL");
  }

  HostOptions options_;
  Action action_ = add_hosts;
};

}  // namespace

std::unique_ptr<Command> make_host_command() {
  return std::make_unique<HostCommand>();
}

}  // namespace dockherd::cli
