#include "agent/privileged/redirects.hpp"

#include <arpa/inet.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <cstdio>
#include <cstring>
#include <set>

#include "agent/privileged/flows.hpp"
#include "agent/privileged/programs.hpp"

namespace dockherd::agent {

namespace {

using Port = std::pair<bool, std::uint16_t>;  // Whether it is UDP's.

constexpr const char* empty_table =
    "table inet dockherd_ports { }\ndelete table inet dockherd_ports\n";

/// The ports on which programs of this host wait for others.
Result<std::set<Port>> ports_in_use() {
  auto netlink = Netlink::open(NETLINK_SOCK_DIAG);
  if (!netlink) return netlink.error();
  std::set<Port> ports;
  for (const bool is_udp : {false, true}) {
    for (const int family : {AF_INET, AF_INET6}) {
      NetlinkMessage look(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
      auto& wanted = look.body<inet_diag_req_v2>();
      wanted.sdiag_family = static_cast<std::uint8_t>(family);
      wanted.sdiag_protocol = is_udp ? IPPROTO_UDP : IPPROTO_TCP;
      // The kernel calls a UDP socket closed that takes from everybody.
      wanted.idiag_states = 1u << (is_udp ? TCP_CLOSE : TCP_LISTEN);
      const int error = netlink->ask(look, [&ports, is_udp](const nlmsghdr& answer) {
        const auto& found = *static_cast<const inet_diag_msg*>(mnl_nlmsg_get_payload(&answer));
        ports.emplace(is_udp, ntohs(found.id.idiag_sport));
      });
      if (error != 0) {
        return Error(errc::declined, std::string("ports in use: ") + std::strerror(error));
      }
    }
  }
  return ports;
}

/// A rule for all of one kind; none when there are none.
std::string rule_for(const std::vector<Redirect>& ports, bool is_udp, bool is_ipv6) {
  std::string elements;
  for (const Redirect& each : ports) {
    if (each.is_udp != is_udp || (is_ipv6 && !each.also_ipv6)) continue;
    elements += (elements.empty() ? "" : ", ") + std::to_string(each.from) + " : " +
                std::to_string(each.to);
  }
  if (elements.empty()) return "";
  const std::string protocol = is_udp ? "udp" : "tcp";
  return "    meta nfproto " + std::string(is_ipv6 ? "ipv6" : "ipv4") + " meta l4proto " +
         protocol + " fib daddr type local redirect to :" + protocol + " dport map { " + elements +
         " }\n";
}

}  // namespace

Result<std::vector<std::string>> Redirects::set(const RedirectPorts& wanted) {
  std::vector<std::string> left_out;
  if (wanted.ports.empty()) {
    remove_all();
    return left_out;
  }
  const auto in_use = ports_in_use();
  if (!in_use) return in_use.error();
  std::vector<Redirect> free;
  for (const Redirect& each : wanted.ports) {
    if (in_use->contains(Port(each.is_udp, each.from))) {
      left_out.push_back((each.is_udp ? "udp:" : "tcp:") + std::to_string(each.from));
    } else {
      free.push_back(each);
    }
  }
  const std::string rules =
      rule_for(free, false, false) + rule_for(free, false, true) + rule_for(free, true, false);
  if (rules == rules_) return left_out;
  std::string table = std::string(empty_table) + "table inet dockherd_ports {\n";
  for (const char* hook : {"prerouting", "output"}) {
    // Docker's rules have the priority -100.
    table += std::string("  chain ") + hook + " {\n    type nat hook " + hook +
             " priority -90; policy accept;\n" + rules + "  }\n";
  }
  if (auto done = run_program({"nft", "-f", "-"}, table + "}\n"); !done) return done.error();
  rules_ = rules;
  note_udp_ports(free);
  return left_out;
}

void Redirects::remove_all() {
  if (rules_ && rules_->empty()) return;
  if (run_program({"nft", "-f", "-"}, empty_table)) rules_ = "";
  note_udp_ports({});
}

/// Senders that have begun before a port's rule was changed would go on where they went then.
void Redirects::note_udp_ports(const std::vector<Redirect>& ports) {
  auto before = std::exchange(udp_ports_, {});
  std::set<std::uint16_t> changed;
  for (const Redirect& each : ports) {
    if (!each.is_udp) continue;
    udp_ports_.emplace(each.from, each.to);
    if (before.erase({each.from, each.to}) == 0) changed.insert(each.from);
  }
  for (const auto& [from, to] : before) changed.insert(from);
  // The rules hold all the same, so the agent is not told.
  if (const auto done = forget_udp_flows(changed); !done)
    std::fputs(("dockherd-net: " + done.error().message + "\n").c_str(), stderr);
}

}  // namespace dockherd::agent
