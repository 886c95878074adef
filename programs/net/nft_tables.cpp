#include "programs/net/nft_tables.hpp"

#include <arpa/inet.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>

#include <cstdio>
#include <utility>

#include "base/split.hpp"
#include "programs/net/netlink.hpp"
#include "programs/net/programs.hpp"

namespace dockherd::net {

namespace {

/// The kernel counts the changes of the ruleset. Asking for that costs no process.
std::optional<std::uint32_t> ruleset_generation() {
  auto netlink = Netlink::open(NETLINK_NETFILTER);
  if (!netlink) return std::nullopt;
  NetlinkMessage look(NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETGEN, 0);
  look.body<nfgenmsg>();
  std::optional<std::uint32_t> generation;
  netlink->ask(look, [&generation](const nlmsghdr& answer) {
    for_each_attribute(answer, sizeof(nfgenmsg), [&generation](const nlattr& attribute) {
      if (mnl_attr_get_type(&attribute) == NFTA_GEN_ID)
        generation = ntohl(mnl_attr_get_u32(&attribute));
    });
  });
  return generation;
}

/// Without the values of counters; empty when there is no such table.
std::string listing_of(const std::string& table) {
  const auto listed = run_program({"nft", "--stateless", "list table " + table});
  return listed ? *listed : "";
}

/// nft refuses to delete a table that is not there.
std::string removal_of(const std::string& table) {
  return "table " + table + " { }\ndelete table " + table + "\n";
}

}  // namespace

void NftTables::adopt() {
  const auto listed = run_program({"nft", "list", "tables"});
  if (!listed) return;
  for (const std::string_view line : split_at(*listed, "\n")) {
    if (line.starts_with("table ") && line.find(" dockherd") != line.npos)
      remember(std::string(halves_of(line, ' ').second), "");
  }
}

void NftTables::remember(const std::string& table, const std::string& script) {
  const std::string listing = listing_of(table);
  tables_[table] = listing.empty() ? script : listing;
  if (tables_[table].empty()) tables_.erase(table);
}

Result<void> NftTables::change(const std::string& table, const std::string& script) {
  // The script changes what is there, and the result is remembered as the whole table. So a table
  // that somebody may have flushed is restored first.
  const auto known = tables_.find(table);
  const bool may_be_lost = known != tables_.end() && ruleset_generation() != checked_;
  const std::string whole = may_be_lost ? removal_of(table) + known->second + script : script;
  if (auto done = run_program({"nft", "-f", "-"}, whole); !done) return done.error();
  remember(table, known == tables_.end() ? script : known->second + script);
  return {};
}

Result<void> NftTables::replace(const std::string& table, const std::string& contents) {
  if (contents.empty() && !tables_.contains(table)) return {};
  std::string script = removal_of(table);
  if (!contents.empty()) script += "table " + table + " {\n" + contents + "}\n";
  if (auto done = run_program({"nft", "-f", "-"}, script); !done) return done.error();
  remember(table, contents.empty() ? "" : script);
  return {};
}

bool NftTables::heal() {
  const auto generation = ruleset_generation();
  if (std::exchange(checked_, generation) == generation) return false;
  for (auto& [table, listing] : tables_) {
    if (listing_of(table) == listing) continue;
    const auto done = run_program({"nft", "-f", "-"}, removal_of(table) + listing);
    complain_of(done ? "the table " + table + " was changed by another program, and is restored"
                     : done.error().message);
    // nft may list a table in another way than it has read it.
    if (std::string now = done ? listing_of(table) : ""; !now.empty()) listing = std::move(now);
  }
  return true;
}

}  // namespace dockherd::net
