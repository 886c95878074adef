// `dockherd templates`: what containers can be made from.
#include <CLI/CLI.hpp>

#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {

namespace {

class TemplatesCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override { add_listing_options(app, flags_, "names"); }

  int ask(HerdClient& herd) override {
    const auto answer = herd.action(json{{"action", "list-templates"}});
    if (!answer) return complain(answer.error());
    Listing listing;
    listing.columns = {
        {"Name", "NAME"}, {"Image", "IMAGE"}, {"Error", "ERROR"}, {"Body", "BODY", false}};
    listing.key = "Name";
    for (const json& entry : list_member(*answer, "templates")) {
      listing.rows.push_back(json{{"Name", member(entry, "name")},
                                  {"Image", member(entry, "image")},
                                  {"Error", member(entry, "error")},
                                  {"Body", member(entry, "body")}});
    }
    return show(listing, flags_);
  }

 private:
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_templates_command() {
  return std::make_unique<TemplatesCommand>();
}

}  // namespace dockherd::cli
