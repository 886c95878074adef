// `dockherd maintenance on|off|ls`: shows a page instead of a route. The page is a config.
#include <CLI/CLI.hpp>

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/route_labels.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "model/served_container.hpp"
#include "trust/base64.hpp"
#include "trust/token.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::seconds maintenance_timeout{30};
constexpr std::chrono::milliseconds maintenance_poll_interval{150};

constexpr const char* default_maintenance_page = R"(<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Down for maintenance</title>
<body style="font-family: sans-serif; text-align: center; margin-top: 20vh">
<h1>Down for maintenance</h1>
<p>Please try again in a few minutes.</p>
)";

class MaintenanceCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("ACTION", action_, "on, off or ls")
        ->required()
        ->check(CLI::IsMember({"on", "off", "ls"}).description(""));
    app.add_option("ROUTE", route_, "a host name, with or without a path");
    app.add_option("--page", page_file_, "for on: an HTML file of up to 32 KiB")->type_name("FILE");
  }

  int ask(HerdClient& herd) override {
    const auto route = model::web_name(route_);
    if (action_ != "ls" && !route)
      return complain("ROUTE must be a name such as shop.example.org or example.org/shop",
                      exit_code::usage);
    const auto pages = call_api(herd, "GET", "/configs?" + with_labels({maintenance_label}));
    if (!pages) return complain(pages.error());
    std::vector<std::string> earlier;
    std::string covering;  // Another page that is also shown at this route.
    for (const json& page : *pages) {
      const std::string label = text_at(page, {"Spec", "Labels", maintenance_label});
      if (action_ == "ls") print(printable(label) + "\n");
      if (!route) continue;
      const std::vector<std::string> routes = model::read_web_names(label);
      if (routes == std::vector{*route}) {
        earlier.push_back(find_text(page, "ID"));
      } else if (std::ranges::any_of(routes, [&route](const std::string& each) {
                   return route->starts_with(each);
                 })) {
        covering = label;
      }
    }
    if (action_ == "ls") return exit_code::done;
    if (action_ == "off" && earlier.empty())
      return complain(route_ + " has no maintenance page of its own: see dockherd maintenance ls",
                      exit_code::failed);
    if (action_ == "on") {
      if (const auto created = create_page(herd); !created) return complain(created.error());
      remark_if_unknown(herd, *route);
    }
    for (const std::string& id : earlier) {
      if (const auto removed = call_api(herd, "DELETE", "/configs/" + id); !removed)
        return complain(removed.error());
    }
    if (action_ == "off" && !covering.empty())
      return complain(
          "the page is removed, but the one for " + covering + " also covers this route",
          exit_code::failed);
    return wait_for_hosts(herd);
  }

 private:
  int wait_for_hosts(HerdClient& herd) const {
    using std::chrono::steady_clock;
    const bool is_on = action_ == "on";
    std::vector<std::string> late;
    for (const auto deadline = steady_clock::now() + maintenance_timeout;
         steady_clock::now() < deadline; herd.pause(maintenance_poll_interval)) {
      const auto answer = herd.action(json{{"action", "list-routes"}, {"maintenance", route_}});
      if (!answer && answer.error().docker_status == 400)
        return complain("the change is stored, but " + herd.address().text() +
                            " needs an upgrade to show maintenance pages",
                        exit_code::failed);
      if (!answer)
        return complain(about("the change is stored, but could not be confirmed", answer.error()));
      const json& hosts = member_at(*answer, {"maintenance"});
      if (is_on && hosts.empty())
        return complain("the page is stored, but no host serves HTTP routes: see dockherd doctor",
                        exit_code::failed);
      late.clear();
      for (const auto& [host, page_hash] : hosts.items()) {
        if (page_hash != page_hash_) late.push_back(host);
      }
      if (!late.empty()) continue;
      print("Maintenance is " + action_ + " for " + printable(route_) + ".\n");
      return exit_code::done;
    }
    return complain(is_on ? "the page is stored, but these hosts do not show it: " + join(late) +
                                ". They may need an upgrade: see dockherd doctor"
                          : "the page is removed, but these hosts may still show one: " +
                                join(late) + ". See dockherd doctor",
                    exit_code::failed);
  }

  Result<json> create_page(HerdClient& herd) {
    const Result<std::string> page = page_file_ ? read_text_file(*page_file_, limits::json_bytes)
                                                : std::string(default_maintenance_page);
    if (!page) return about("--page", page.error());
    page_hash_ = trust::hash_of(*page);
    const std::string name = "maintenance-" + trust::hash_of(trust::new_token()).substr(0, 12);
    return call_api(herd, "POST", "/configs/create",
                    {{"Name", name},
                     {"Labels", {{maintenance_label, route_}}},
                     {"Data", trust::to_base64(*page)}});
  }

  static void remark_if_unknown(HerdClient& herd, const std::string& route) {
    const auto answer = herd.action(json{{"action", "list-routes"}});
    const std::string host = model::host_of_route(route);
    const auto has_host = [&host](const json& each) {
      return model::host_of_route(find_text(each, "route")) == host;
    };
    if (answer && std::ranges::none_of(member_at(*answer, {"routes"}), has_host))
      remark(
          "no running container has a route with that name; check its spelling with dockherd "
          "ports");
  }

  std::string action_, route_;
  std::string page_hash_;  // Empty for "off".
  std::optional<std::string> page_file_;
};

}  // namespace

std::unique_ptr<Command> make_maintenance_command() {
  return std::make_unique<MaintenanceCommand>();
}

}  // namespace dockherd::cli
