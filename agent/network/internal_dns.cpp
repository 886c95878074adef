#include "agent/network/internal_dns.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <boost/asio/ip/address_v4.hpp>

#include "base/json_path.hpp"
#include "base/split.hpp"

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

bool has_fallback_server(const json& inspection) {
  return std::ranges::any_of(
      strings_in(member_at(inspection, {"HostConfig", "Dns"})),
      [](const std::string& server) { return server.starts_with(ipv4_mapped_prefix); });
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

void add_fallback_dns_server(json& body, const OwnNetwork& first, std::string_view docker_version) {
  if (!first.is_internal || internal_dns_of(docker_version) != InternalDns::needs_fallback) return;
  boost::system::error_code wrong;
  const auto address = boost::asio::ip::make_address_v4(first.gateway, wrong).to_uint();
  if (wrong) return;
  // Docker drops the usual notation, which ends in the dotted address.
  member_of(made_object(body, "HostConfig"), "Dns")
      .push_back(fmt::format("{}{:x}:{:x}", ipv4_mapped_prefix, address >> 16, address & 0xffff));
}

std::string internal_dns_warning(const json& inspection, const std::vector<OwnNetwork>& networks,
                                 std::string_view docker_version) {
  const InternalDns dns = internal_dns_of(docker_version);
  if (dns == InternalDns::forwarded ||
      leads_outside(member_at(inspection, {"NetworkSettings", "Networks"}), networks) ||
      (dns == InternalDns::needs_fallback && has_fallback_server(inspection)))
    return "";
  return fmt::format(
      "it is only in internal networks, where Docker {} may not let it resolve services and "
      "containers on other hosts: {}",
      docker_version,
      dns == InternalDns::blocked ? "upgrade Docker to 26.1.3 or later"
                                  : "recreate it through the herd");
}

}  // namespace dockherd::agent
