// What a running container offers to clients: published ports, and names for browsers. All hosts
// serve them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_reader.hpp"
#include "docker_client/docker_types.hpp"
#include "model/route_options.hpp"

namespace dockherd::model {

/// Labels of a container: its HTTP routes, as "shop.example.org" or "example.org/shop", separated
/// by commas; and which of its ports answers.
inline constexpr std::string_view web_label = "dockherd.http";
inline constexpr std::string_view web_port_label = "dockherd.http.port";
/// "gateway": the clients of its published ports come through the proxy, from its own subnet.
inline constexpr std::string_view client_address_label = "dockherd.client-address";

/// Whom the other hosts serve.
enum class Exposure {
  everybody,
  private_ports,  ///< Ports only within private networks; HTTP routes to everybody.
  all_private,
};

struct PublishedPort {
  std::uint16_t host = 0;       ///< The port that clients use.
  std::uint16_t container = 0;  ///< The container's own.
  bool is_udp = false;
  bool by_daemon = true;  ///< False: the herd alone publishes it, on the container's host as well.

  auto operator<=>(const PublishedPort&) const = default;
};

/// A container in this network has its host's addresses. It is listed with that of loopback.
inline constexpr std::string_view hosts_network = "host";

struct NetworkAddress {
  std::string network;
  std::string address;

  bool operator==(const NetworkAddress&) const = default;
};

struct ServedContainer {
  std::string id;
  std::string owner;         ///< The herd's user; in the herd's table only operators.
  std::int64_t created = 0;  ///< Seconds since 1970.
  std::vector<PublishedPort> ports;
  std::vector<std::string> web;  ///< "shop.example.org/", "example.org/shop/", "/shop/".
  std::uint16_t web_port = 80;
  std::vector<NetworkAddress> addresses;
  bool is_ready = true;  ///< Healthy, if it has a check.
  std::string proxy;     ///< "v1", "v2" or empty: see proxy_label.

  Exposure exposure = Exposure::everybody;
  RouteOptions options;
  bool has_allowed_names = false;  ///< An admin has allowed its operator the names in `web`.
  bool sees_gateways = false;      ///< See client_address_label. Only its own host knows this.

  bool operator==(const ServedContainer&) const = default;
};

/// Nothing when it does not run or offers nothing.
std::optional<ServedContainer> read_served(const docker_client::ContainerSummary& container);

/// Refuses a create's body whose labels for the ingress are not understood. Empty ones say nothing.
Result<void> check_ingress_labels(const json& body);

/// "Shop.example.org/a" as "shop.example.org/a/". Nothing when it is no valid route: "a*.org", "a
/// b", "http://shop".
std::optional<std::string> web_name(std::string_view text);

/// The valid routes in the value of web_label.
std::vector<std::string> read_web_names(const std::string& label);

/// Empty for a route that is a path alone.
inline std::string host_of_route(const std::string& route) {
  return route.substr(0, route.find('/'));
}

}  // namespace dockherd::model
