#include "agent/network/internal_dns.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <boost/asio/ip/address_v4.hpp>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "engine_api/networks/asked.hpp"

namespace dockherd::agent {
namespace {

constexpr std::string_view ipv4_mapped_prefix = "::ffff:";

enum class InternalDns { forwarded, needs_fallback, blocked };

InternalDns internal_dns_of(std::string_view docker_version) {
  // Debian 12 has the fix since deb12u2, and reports the same version as before.
  if (docker_version.starts_with("20.10.24+dfsg")) return InternalDns::needs_fallback;
  using Version = std::array<std::int64_t, 3>;
  const auto parts = split_at(docker_version, ".-+");
  if (parts.size() < 3) return InternalDns::forwarded;
  const Version version{digits_of(parts[0]), digits_of(parts[1]), digits_of(parts[2])};
  const auto is_between = [&version](Version first, Version end) {
    return first <= version && version < end;
  };
  if (is_between({23, 0, 11}, {24, 0, 0}) || is_between({25, 0, 5}, {26, 0, 0}))
    return InternalDns::needs_fallback;
  return is_between({26, 0, 0}, {26, 1, 3}) ? InternalDns::blocked : InternalDns::forwarded;
}

/// `container` is an inspection or a create's body.
bool has_fallback_server(const json& container) {
  return std::ranges::any_of(
      strings_in(member_at(container, {"HostConfig", "Dns"})),
      [](const std::string& server) { return server.starts_with(ipv4_mapped_prefix); });
}

/// musl asks all servers at once. For a name that only Docker knows, the agent asks the host's
/// resolver, whose "no such name" can arrive first.
std::string race_warning(const json& joined, const std::vector<OwnNetwork>& networks) {
  for (const auto& [name, endpoint] : joined.items()) {
    if (name != "bridge" && !std::ranges::contains(networks, name, &OwnNetwork::name))
      return "programs that use musl, as on Alpine, can fail to resolve containers in its "
             "network " +
             name + ". Add a herd-wide network that is not internal, and make that its first one";
  }
  return "";
}

}  // namespace

bool leads_outside(const json& joined, const std::vector<OwnNetwork>& networks) {
  for (const auto& [name, endpoint] : joined.items()) {
    bool is_internal = find_text(endpoint, "Gateway").empty();
    for (const OwnNetwork& network : networks) {
      if (network.name == name) is_internal = network.is_internal;
    }
    if (!is_internal) return true;
  }
  return false;
}

void add_fallback_dns_server(json& body, const std::vector<OwnNetwork>& networks,
                             std::string_view docker_version) {
  if (internal_dns_of(docker_version) != InternalDns::needs_fallback || has_fallback_server(body) ||
      !engine_api::asked_in(find_member(body, "Labels")).contains("dns"))
    return;
  const json& endpoints = endpoints_in_create(body);
  std::string gateway;
  for (const OwnNetwork& network : networks) {
    const bool is_first = network.name == text_at(body, {"HostConfig", "NetworkMode"});
    // NetworkMode still names a network that the container has left.
    if (endpoints.empty() ? !is_first : !endpoints.contains(network.name)) continue;
    if (!network.is_internal) return;
    if (network.has_gateway && (is_first || gateway.empty())) gateway = network.gateway;
  }
  boost::system::error_code wrong;
  const auto address = boost::asio::ip::make_address_v4(gateway, wrong).to_uint();
  json& servers = member_of(made_object(body, "HostConfig"), "Dns");
  if (wrong || !servers.is_array() || servers.empty()) return;
  // Resolvers read only three servers, so it goes before the user's. Docker would drop the usual
  // notation, which ends in the dotted address.
  servers.insert(servers.begin() + 1,
                 fmt::format("{}{:x}:{:x}", ipv4_mapped_prefix, address >> 16, address & 0xffff));
}

std::string internal_dns_warning(const json& inspection, const std::vector<OwnNetwork>& networks,
                                 std::string_view docker_version) {
  const InternalDns dns = internal_dns_of(docker_version);
  if (dns == InternalDns::forwarded) return "";
  const json& joined = member_at(inspection, {"NetworkSettings", "Networks"});
  const bool has_fallback = dns == InternalDns::needs_fallback && has_fallback_server(inspection);
  if (leads_outside(joined, networks)) return has_fallback ? race_warning(joined, networks) : "";
  if (has_fallback) return "";
  return fmt::format(
      "it is only in internal networks, where Docker {} can prevent it from resolving services and "
      "containers on other hosts{}",
      docker_version,
      dns == InternalDns::blocked ? ". Upgrade Docker, or add a network that is not internal" : "");
}

}  // namespace dockherd::agent
