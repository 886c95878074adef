// `dockherd ports`: what clients reach, and where.
#include <CLI/CLI.hpp>
#include <algorithm>

#include "cli/commands/certificate_rows.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "model/exposed_ports.hpp"

namespace dockherd::cli {

namespace {

/// More columns for the rows of HTTP routes: by route, host and container.
using RouteRows = std::map<std::tuple<std::string, std::string, std::string>, json>;

/// Agents of older versions do not know the action.
RouteRows route_rows(HerdClient& herd) {
  RouteRows rows;
  const auto answer = herd.action(json{{"action", "list-routes"}});
  if (!answer) return rows;
  for (const json& route : list_member(*answer, "routes")) {
    const std::string name = text_member(route, "route");
    const std::string url = (name.starts_with('/') ? "http://*" : "http://") + name;
    const json& certificate = member(route, "certificate");
    const bool is_secure =
        member(certificate, "source") == "acme" && member(certificate, "state") == "valid";
    for (const json& each : list_member(route, "containers"))
      rows[{url, text_member(each, "host"), text_member(each, "name")}] = {
          {"Port", is_secure ? "https://" + name : url},
          {"Allowed", text_member(member(route, "labels"), "dockherd.http.allow")},
          {"Health",
           member(route, "maintenance") == true ? "maintenance" : text_member(each, "state")},
          {"Certificate", certificate_text(certificate)}};
  }
  return rows;
}

class PortsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_flag("--public", only_public_, "show only the ports on public addresses");
    add_listing_options(app, flags_, "ports");
  }

  int ask(HerdClient& herd) override {
    const auto nodes = herd.action(json{{"action", "list-nodes"}});
    if (!nodes) return complain(nodes.error());
    const auto answer =
        herd.action(json{{"action", "list-containers"}, {"all", true}, {"shape", "flat"}});
    if (!answer) return complain(answer.error());
    const RouteRows routes = route_rows(herd);
    const bool has_limits = std::ranges::any_of(
        routes, [](const auto& each) { return !text_member(each.second, "Allowed").empty(); });
    Listing listing{{{"Port", "PORT OR NAME"},
                     {"Name", "CONTAINER"},
                     {"Target", "ITS PORT"},
                     {"Host", "HOST"},
                     {"Reach", "SERVED BY"},
                     {"Public", "PUBLIC AT"},
                     {"Allowed", "ALLOWED", has_limits},
                     {"Health", "HEALTH", !routes.empty()},
                     {"Certificate", "CERTIFICATE", !routes.empty()}},
                    "Port",
                    {}};
    for (const model::ExposedPort& each : model::exposed_ports(
             list_member(*nodes, "nodes"), list_member(member(*answer, "Response"), "Body"))) {
      if (only_public_ && each.public_addresses.empty()) continue;
      listing.rows.push_back({{"Port", each.port},
                              {"Name", each.container},
                              {"Target", each.container_port},
                              {"Host", each.host},
                              {"Reach", each.reach()},
                              {"Public", each.public_addresses},
                              {"Allowed", ""},
                              {"Health", ""},
                              {"Certificate", ""}});
      if (const auto route = routes.find({each.port, each.host, each.container});
          route != routes.end())
        listing.rows.back().update(route->second);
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
