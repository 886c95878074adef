// `dockherd ports`: what clients reach, and where.
#include <CLI/CLI.hpp>

#include "cli/commands/commands.hpp"
#include "cli/containers/exposed_ports.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {

namespace {

class PortsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_flag("--public", only_public_, "only what is on a public address");
    add_listing_options(app, flags_, "ports");
  }

  int ask(HerdClient& herd) override {
    const auto nodes = herd.action(json{{"action", "list-nodes"}});
    if (!nodes) return complain(nodes.error());
    const auto answer =
        herd.action(json{{"action", "list-containers"}, {"all", true}, {"shape", "flat"}});
    if (!answer) return complain(answer.error());
    Listing listing{{{"Port", "PORT OR NAME"},
                     {"Name", "CONTAINER"},
                     {"Target", "ITS PORT"},
                     {"Host", "HOST"},
                     {"Reach", "SERVED BY"},
                     {"Public", "PUBLIC AT"}},
                    "Port",
                    {}};
    for (const ExposedPort& each : exposed_ports(
             list_member(*nodes, "nodes"), list_member(member(*answer, "Response"), "Body"))) {
      if (only_public_ && each.public_addresses.empty()) continue;
      listing.rows.push_back({{"Port", each.port},
                              {"Name", each.container},
                              {"Target", each.container_port},
                              {"Host", each.host},
                              {"Reach", each.reach()},
                              {"Public", each.public_addresses}});
    }
    const int code = show(listing, flags_);
    remark_missing(*answer);
    return code;
  }

 private:
  bool only_public_ = false;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_ports_command() {
  return std::make_unique<PortsCommand>();
}

}  // namespace dockherd::cli
