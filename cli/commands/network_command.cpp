// `dockherd network`: lists, creates, inspects and removes networks, and says which are herd-wide.
#include <CLI/CLI.hpp>
#include <set>

#include "base/network_names.hpp"
#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/inspection.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

json network_row(const json& network, bool is_linked) {
  std::vector<std::string> subnets;
  for (const json& pool : list_member(member(network, "IPAM"), "Config")) {
    subnets.push_back(text_member(pool, "Subnet"));
  }
  return {{"Name", text_member(network, "Name")},
          {"Driver", text_member(network, "Driver")},
          {"Subnet", join(subnets)},
          {"Connects", is_linked ? "all hosts" : "each host alone"},
          {"Hosts", list_member(network, "Nodes")}};
}

class NetworkCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("ACTION", action_, "ls, create, inspect or rm (default: ls)")
        ->check(CLI::IsMember({"ls", "list", "create", "inspect", "rm", "remove"}).description(""));
    app.add_option("NAME", names_, "the networks");
    app.add_option("--subnet", subnet_, "for create: the subnet, such as 10.5.0.0/16")
        ->type_name("CIDR");
    app.add_flag("--internal", internal_, "for create: block traffic to the outside");
    app.add_flag("--ipv6", ipv6_, "for create: enable IPv6");
    add_listing_options(app, flags_, "names");
    app.add_option("-f", flags_.format, "inspect: the same as --format")->type_name("FORMAT");
  }

  int ask(HerdClient& herd) override {
    const bool lists = action_ == "ls" || action_ == "list";
    if (lists != names_.empty()) {
      return complain("network " + action_ + (lists ? " takes no NAME" : " needs a NAME"),
                      exit_code::usage);
    }
    if (lists) return list(herd);
    if (action_ == "inspect") return inspect(herd);
    int code = exit_code::done;
    for (const std::string& name : names_) {
      const auto reply = herd.call(action_ == "create" ? creation(name) : removal(name));
      if (!reply) return complain(reply.error());
      if (reply->status >= 400) {
        code = complain(refusal_of(*reply));
        continue;
      }
      print(name + "\n");
      const auto answer = parse_json(reply->body);
      const std::string warning = answer ? text_member(*answer, "Warning") : "";
      if (!warning.empty()) remark(warning);
    }
    return code;
  }

 private:
  HerdRequest creation(const std::string& name) const {
    json body{
        {"Name", name}, {"CheckDuplicate", true}, {"Internal", internal_}, {"EnableIPv6", ipv6_}};
    if (!subnet_.empty()) body["IPAM"]["Config"][0]["Subnet"] = subnet_;
    return {"POST", "/networks/create", dump_json(body), {}};
  }

  static HerdRequest removal(const std::string& name) {
    return {"DELETE", "/networks/" + docker_client::url_encode(name), "", {}};
  }

  int inspect(HerdClient& herd) const {
    json networks = json::array();
    int code = exit_code::done;
    for (const std::string& name : names_) {
      const auto network = herd.get("/networks/" + docker_client::url_encode(name));
      if (network) networks.push_back(*network);
      if (!network) code = complain(network.error());
    }
    return std::max(code, show_inspections(networks, flags_.format));
  }

  int list(HerdClient& herd) const {
    const auto all = herd.get("/networks");
    if (!all) return complain(all.error());
    // Lists do not show the label, but daemons filter by it.
    const json filters{{"label", json::array({std::string(span_label)})}};
    const auto linked =
        herd.get("/networks?filters=" + docker_client::url_encode(dump_json(filters)));
    if (!linked) return complain(linked.error());
    std::set<std::string> linked_ids;
    for (const json& network : *linked) linked_ids.insert(text_member(network, "Id"));
    Listing listing;
    listing.columns = {{"Name", "NETWORK"},
                       {"Driver", "DRIVER"},
                       {"Subnet", "SUBNET"},
                       {"Connects", "CONNECTS"},
                       {"Hosts", "ON", true, 1}};
    listing.key = "Name";
    for (const json& network : *all) {
      listing.rows.push_back(network_row(network, linked_ids.contains(text_member(network, "Id"))));
    }
    std::ranges::sort(listing.rows,
                      [](const json& a, const json& b) { return a.at("Name") < b.at("Name"); });
    return show(listing, flags_);
  }

  std::string action_ = "ls";
  std::vector<std::string> names_;
  std::string subnet_;
  bool internal_ = false;
  bool ipv6_ = false;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_network_command() {
  return std::make_unique<NetworkCommand>();
}

}  // namespace dockherd::cli
