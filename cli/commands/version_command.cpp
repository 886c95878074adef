// `dockherd version`: this program, the herd's agents and their daemons.
#include <CLI/CLI.hpp>
#include <map>

#include "base/version.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {

namespace {

/// Adds a row for each version of `what`, with the hosts that have it.
void add_versions(Listing& listing, const json& nodes, const char* what, const char* key) {
  std::map<std::string, std::vector<std::string>> hosts;
  for (const json& node : nodes) {
    const std::string version = text_member(node, key);
    if (!version.empty()) hosts[version].push_back(text_member(node, "hostname"));
  }
  for (const auto& [version, names] : hosts) {
    listing.rows.push_back(json{{"Name", what}, {"Version", version}, {"Hosts", names}});
  }
}

class VersionCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override { add_listing_options(app, flags_, "versions"); }

  int ask(HerdClient& herd) override {
    Listing listing;
    listing.columns = {{"Name", "NAME"}, {"Version", "VERSION"}, {"Hosts", "HOSTS"}};
    listing.key = "Version";
    listing.rows.push_back(
        json{{"Name", "this program"}, {"Version", version()}, {"Hosts", json::array()}});
    const auto answer = herd.action(json{{"action", "list-nodes"}});
    if (answer) {
      add_versions(listing, list_member(*answer, "nodes"), "agent", "agent_version");
      add_versions(listing, list_member(*answer, "nodes"), "docker", "docker_version");
    }
    const int code = show(listing, flags_);
    return answer || code != exit_code::done ? code : complain(answer.error());
  }

 private:
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_version_command() {
  return std::make_unique<VersionCommand>();
}

}  // namespace dockherd::cli
