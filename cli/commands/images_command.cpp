// `dockherd images`: which hosts have which images, and which lack them.
#include <CLI/CLI.hpp>

#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/containers/filters.hpp"
#include "cli/containers/image_rows.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

/// One after the other: the next image may have the same base.
int copy_images(HerdClient& herd, const std::vector<json>& rows) {
  int code = exit_code::done;
  for (const json& row : rows) {
    const std::string name = text_member(row, "Name");
    if (name == "<none>") continue;
    const auto reply =
        herd.call({"POST", "/images/copy?name=" + docker_client::url_encode(name), "", {}, true});
    if (!reply) return complain(reply.error());
    const auto report = answer_of(*reply);
    if (!report) return complain(report.error());
    const json& failed = member(*report, "Failed");
    for (const auto& [host, why] : failed.items()) {
      code = complain(join({name, "not on " + host, value_text(why)}, ": "), exit_code::failed);
    }
    const json& loaded = list_member(*report, "Loaded");
    if (!loaded.empty()) {
      print(name + ": copied to " + value_text(loaded) + "\n");
    } else if (failed.empty()) {
      print(name + ": on all schedulable hosts\n");
    }
  }
  return code;
}

class ImagesCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_flag("--missing", missing_,
                 "show only images that are missing or outdated on some host");
    app.add_flag("--copy", copies_, "copy tagged images to the schedulable hosts that lack them");
    add_filter_option(app, filters_, "reference=web*, dangling=true, label=…, before=IMAGE");
    add_listing_options(app, flags_, "ids");
  }

  int ask(HerdClient& herd) override {
    const auto filters = filters_of(filters_);
    if (!filters) return complain(filters.error());
    json request{{"action", "list-images"}, {"all", true}, {"shape", "nodes"}};
    if (!filters->empty()) request["filters"] = *filters;
    const auto answer = herd.action(request);
    if (!answer) return complain(answer.error());
    Listing listing;
    listing.columns = {{"Name", "IMAGE"},
                       {"ID", "IMAGE ID"},
                       {"Size", "SIZE"},
                       {"Hosts", "ON"},
                       {"Missing", "MISSING ON"}};
    listing.key = "ID";
    listing.rows = image_rows(*answer, flags_.whole, [&herd](const std::string& name) {
      const auto inspection = herd.get("/images/" + name + "/json");
      return inspection ? *inspection : json();
    });
    if (missing_ || copies_) {
      std::erase_if(listing.rows, [](const json& row) { return row.at("Missing").empty(); });
    }
    const int code = copies_ ? copy_images(herd, listing.rows) : show(listing, flags_);
    remark_missing(*answer);
    return code;
  }

 private:
  bool missing_ = false;
  bool copies_ = false;
  std::vector<std::string> filters_;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_images_command() {
  return std::make_unique<ImagesCommand>();
}

}  // namespace dockherd::cli
