// `dockherd warnings`: containers that are unhealthy, or at their limits.
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {

namespace {

class WarningsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override { add_listing_options(app, flags_, "names"); }

  int ask(HerdClient& herd) override {
    const auto answer = herd.action(json{{"action", "list-warnings"}});
    if (!answer) return complain(answer.error());
    Listing listing;
    listing.columns = {{"Name", "NAME"}, {"Host", "HOST"}, {"Kind", "KIND"}, {"Text", "WARNING"}};
    listing.key = "Name";
    for (const json& row : list_member(*answer, "warnings")) {
      listing.rows.push_back({{"Name", text_member(row, "name")},
                              {"Host", text_member(row, "host")},
                              {"Kind", text_member(row, "kind")},
                              {"Text", text_member(row, "text")}});
    }
    remark_missing(*answer);
    return show(listing, flags_);
  }

 private:
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_warnings_command() {
  return std::make_unique<WarningsCommand>();
}

}  // namespace dockherd::cli
