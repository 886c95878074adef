// What HAProxy knows of HTTP routes: maps and servers, which can all be changed while it runs. So
// deploys need no new process. Pure.
//
// HAProxy cannot add backends while it runs. Its configuration has some to spare, and each route
// gets a number and the three backends with it:
//
//   s12  waits a minute for a host that is silent, so that streams outlast a short outage.
//   r12  gives up such a host after seconds, and sends a GET to another container then.
//   o12  has this host's containers, for the ingresses of hosts that do not reach them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "agent/ingress/haproxy_files.hpp"

namespace dockherd::agent {

/// From a route to "x12_sticky_1/shop/": its number, its rules, its path's depth, and its path. One
/// with no other rules than these is "s12_redirect_retry".
inline constexpr const char* routes_map = "routes.map";
/// From a client's address to the smallest subnet with it that any route allows.
inline constexpr const char* subnets_map = "subnets.map";
/// Has "SUBNET/12" if route 12 allows that subnet, or one that contains it.
inline constexpr const char* allowed_map = "allowed.map";
/// From "12" to the pass that is sent for that route; has "12/PASS" for each that is taken.
inline constexpr const char* passes_map = "passes.map";
/// Has "12/admin/" if a route that limits its clients is at that path below route 12. For a limited
/// route of a more exact name it has "12=a.example.org/admin/", and "=a.example.org/".
inline constexpr const char* guards_map = "guards.map";
/// From "12/to" to the host name that route 12 redirects to, and from "12/page" to a page_id(). Has
/// "12/HASH" for each of its logins.
inline constexpr const char* options_map = "options.map";
/// A key of options_map while the health URL succeeds.
inline constexpr const char* available_key = "available";

struct WebTables {
  /// By route, from 1. A process never gives a number to another route, as it counts requests by
  /// it.
  std::map<std::string, std::size_t> numbers;
  std::map<std::string, HaproxyMap> maps;  ///< By file.
  std::map<std::string, std::string>
      servers;  ///< "s12/cID" is "10.77.0.2:80", or that " proto h2".
};

/// `numbers`: those that routes have so far. `has_certificate`: whether the herd has ordered one
/// for a host name.
WebTables web_tables(const IngressPlan& plan, std::map<std::string, std::size_t> numbers,
                     const std::function<bool(const std::string&)>& has_certificate);

/// In an order in which no request finds a route without containers, or without its restrictions.
std::vector<std::string> web_commands(const std::string& directory, const WebTables& before,
                                      const WebTables& after);

/// Whether HAProxy's answer to those commands has no complaint.
bool were_carried_out(std::string_view answer);

/// Identifies a maintenance page by its contents.
std::string page_id(const std::string& page);
std::set<std::string> page_ids(const IngressPlan& plan);

}  // namespace dockherd::agent
