// `dockherd nodes`: the hosts of the herd.
#include <CLI/CLI.hpp>
#include <chrono>

#include "base/address.hpp"
#include "base/size_text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/containers/container_rows.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "docker_client/docker_status.hpp"

namespace dockherd::cli {

namespace {

const std::vector<Column> node_columns = {
    {"Host", "HOST"},
    {"State", "STATE"},
    {"Containers", "CONTAINERS"},
    {"Running", "RUNNING"},
    {"Cpus", "CPUS", true, 1},
    {"Memory", "MEMORY", true, 2},
    {"DiskFree", "DISK FREE", true, 2},
    {"Docker", "DOCKER", true, 4},
    {"Agent", "AGENT", true, 5},
    {"Address", "ADDRESS"},
    {"Uptime", "UPTIME", true, 3},
    {"PromisedCpus", "RESERVED CPUS", false},
    {"PromisedMemory", "RESERVED MEMORY", false},
    {"Disk", "DISK", false},
    {"RoundTrip", "ROUND TRIP MS", false},
    {"OperatingSystem", "OPERATING SYSTEM", false},
    {"Kernel", "KERNEL", false},
    {"ID", "ID", false},
    {"Warning", "WARNING", false},
};

json size_of(const json& node, std::string_view key) {
  const json& bytes = member(node, key);
  if (!bytes.is_number() || member(node, "memory_bytes") == 0) return json();  // Not known yet.
  return size_text(bytes.get<std::int64_t>());
}

/// The address of the agent's HTTP port. If that is on loopback, the host's address on the bus.
json reachable_address(const json& node) {
  const std::string address = text_member(node, "address");
  const auto port = parse_host_port(address, 0);
  if (!port || !is_loopback(port->host)) return member(node, "address");
  const HostAddresses known = model::addresses_in(json::array({node}));
  return known.begin()->second;
}

json node_row(const json& node) {
  json row{{"Host", member(node, "hostname")},
           {"State", member(node, "state")},
           {"Containers", member(node, "containers")},
           {"Running", member(node, "running")},
           {"Cpus", member(node, "cpus")},
           {"Memory", size_of(node, "memory_bytes")},
           {"Disk", size_of(node, "disk_bytes")},
           {"DiskFree", size_of(node, "disk_free_bytes")},
           {"Docker", member(node, "docker_version")},
           {"Agent", member(node, "agent_version")},
           {"Address", reachable_address(node)},
           {"PromisedCpus", member(node, "promised_cpus")},
           {"PromisedMemory", size_of(node, "promised_memory_bytes")},
           {"RoundTrip", member(node, "round_trip_ms")},
           {"OperatingSystem", member(node, "operating_system")},
           {"Kernel", member(node, "kernel")},
           {"ID", member(node, "id")},
           {"Warning", member(node, "warning")}};
  const json& uptime = member(node, "uptime_seconds");
  row["Uptime"] =
      uptime.is_number()
          ? json(docker_client::human_duration(std::chrono::seconds(uptime.get<std::int64_t>())))
          : json();
  return row;
}

class NodesCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override { add_listing_options(app, flags_, "the hosts' names"); }

  int ask(HerdClient& herd) override {
    const auto answer = herd.action(json{{"action", "list-nodes"}});
    if (!answer) return complain(answer.error());
    Listing listing;
    listing.columns = node_columns;
    listing.key = "Host";
    for (const json& node : list_member(*answer, "nodes")) listing.rows.push_back(node_row(node));
    return show(listing, flags_);
  }

 private:
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_nodes_command() {
  return std::make_unique<NodesCommand>();
}

}  // namespace dockherd::cli
