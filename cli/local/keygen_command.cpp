// `dockherd keygen`: the key of a herd.
#include <CLI/CLI.hpp>

#include "cli/health/local_host.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::cli {

namespace {

class KeygenCommand final : public Command {
 public:
  void declare(CLI::App& app) override {
    app.set_version_flag("--version", version_text());
    app.add_option("FILE", file_, "file to create, with mode 0600; copy it to every host")
        ->capture_default_str();
  }

  int run() override {
    if (file_ == "-") return complain("FILE must be a file: the key is secret", exit_code::usage);
    const trust::HerdKey key = trust::HerdKey::generate();
    if (const auto saved = key.save(file_); !saved) {
      return complain(saved.error().message, exit_code::failed);
    }
    print(
        file_ + " is the key " + key.id() +
        " of a herd. Copy it to every host: as herd.key beside conf.json, or where\n"
        "\"key\" in there or --key says. It must belong to the agent's user (chown dockherd FILE): "
        "whoever\nhas it is in the herd and has root on its hosts.\n");
    return exit_code::done;
  }

 private:
  std::string file_ = "herd.key";
};

}  // namespace

std::unique_ptr<Command> make_keygen_command() {
  return std::make_unique<KeygenCommand>();
}

}  // namespace dockherd::cli
