// `dockherd ps`: the containers of all hosts.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <map>
#include <string>

#include "base/limits.hpp"
#include "cli/commands/commands.hpp"
#include "cli/containers/container_rows.hpp"
#include "cli/containers/filters.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

/// The addresses of the hosts. The herd is asked for them only if some container publishes a port
/// on all addresses of its host.
HostAddresses addresses_for(HerdClient& herd, const json& entries) {
  const bool needed = std::ranges::any_of(entries, [](const json& entry) {
    const json& ports = list_member(entry, "Ports");
    return std::ranges::any_of(
        ports, [](const json& port) { return model::is_every_address(text_member(port, "IP")); });
  });
  const auto nodes = needed ? herd.action(json{{"action", "list-nodes"}}) : Result<json>(json());
  return nodes ? model::addresses_in(list_member(*nodes, "nodes")) : HostAddresses();
}

/// The `most` containers that were created last; all, in their order, when it is 0.
json newest(json entries, std::size_t most) {
  if (most == 0) return entries;
  std::stable_sort(entries.begin(), entries.end(), [](const json& left, const json& right) {
    return number_member(left, "Created") > number_member(right, "Created");
  });
  if (entries.size() > most)
    entries.erase(entries.begin() + static_cast<std::ptrdiff_t>(most), entries.end());
  return entries;
}

/// Adds the containers' sizes. This may take long: the daemons walk through their directories.
Result<void> add_sizes(HerdClient& herd, Listing& listing) {
  constexpr std::chrono::minutes longest_walk{10};
  const auto answer = herd.get("/containers/json?all=1&size=1", longest_walk);
  if (!answer) return answer.error();
  std::map<std::string, std::string> sizes;
  for (const json& entry : *answer) sizes[text_member(entry, "Id")] = sizes_text(entry);
  for (json& row : listing.rows) {
    const auto known = sizes.lower_bound(text_member(row, "ID"));
    if (known != sizes.end() && known->first.starts_with(text_member(row, "ID"))) {
      row["Size"] = known->second;
    }
  }
  for (Column& column : listing.columns) column.in_table |= column.field == "Size";
  return {};
}

class PsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_flag("-a,--all", all_, "include stopped containers");
    app.add_option("-n,--last", last_, "show this many of the newest containers, in any state")
        ->type_name("NUMBER")
        ->check(CLI::Range(std::size_t(1), limits::ids_per_request).description(""));
    app.add_flag("-l,--latest", latest_, "show only the newest container");
    app.add_flag("-s,--size", sizes_, "show disk usage; this can be slow");
    app.add_option("--host", host_, "show only the containers on this host")->type_name("HOST");
    add_filter_option(app, filters_, "label=app=web, status=exited, name=web, ancestor=IMAGE…");
    add_listing_options(app, flags_, "ids");
  }

  int ask(HerdClient& herd) override {
    const auto filters = filters_of(filters_);
    if (!filters) return complain(filters.error());
    json request{{"action", "list-containers"}, {"all", true}, {"shape", "flat"}};
    if (host_) request = json{{"action", "list-containers"}, {"hostname", *host_}};
    if (!filters->empty()) request["filters"] = *filters;
    const auto answer = herd.action(request);
    if (!answer) return complain(answer.error());
    // As with docker ps, a filter by state also shows containers that do not run.
    const std::size_t most = latest_ ? 1 : last_;
    const bool all = all_ || most > 0 || filters->contains("status") || filters->contains("exited");
    const auto now = std::chrono::duration_cast<std::chrono::seconds>(
        std::chrono::system_clock::now().time_since_epoch());
    const HostAddresses hosts =
        addresses_for(herd, list_member(member(*answer, "Response"), "Body"));
    Listing listing;
    listing.columns = container_columns;
    listing.key = "ID";
    for (const json& entry : newest(list_member(member(*answer, "Response"), "Body"), most)) {
      if (!all && !runs(entry)) continue;
      listing.rows.push_back(container_row(entry, flags_.whole, now, hosts));
    }
    for (const json& host : list_member(*answer, "missing")) {
      for (const json& entry : list_member(host, "containers")) {
        if (all_) listing.rows.push_back(container_row(entry, flags_.whole, now));
      }
    }
    const bool shows_sizes = sizes_ || flags_.format.value_or("").contains(".Size");
    if (shows_sizes && !flags_.quiet) {
      if (auto added = add_sizes(herd, listing); !added) return complain(added.error());
    }
    const int code = show(listing, flags_);
    remark_missing(*answer);
    return code;
  }

 private:
  bool all_ = false;
  std::size_t last_ = 0;  // 0: any number.
  bool latest_ = false;
  bool sizes_ = false;
  std::optional<std::string> host_;
  std::vector<std::string> filters_;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_ps_command() {
  return std::make_unique<PsCommand>();
}

}  // namespace dockherd::cli
