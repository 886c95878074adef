#include "agent/controllers/traffic/public_addresses.hpp"

#include <algorithm>

#include "base/address.hpp"

namespace dockherd::agent {

std::vector<std::string> public_addresses_of(const NodeStatus& host) {
  std::vector<std::string> addresses =
      host.public_addresses.empty() ? std::vector{host.host_address} : host.public_addresses;
  std::erase_if(addresses, [](const std::string& each) { return !parse_ip(each, IpVersion::any); });
  return addresses;
}

void PublicAddresses::update(const NodeTable& nodes, const config::TunnelHosts& listed,
                             const Patience& patience, TimePoint now) {
  is_complete_ = true;
  for (const auto& [node, status] : nodes.nodes()) {
    const bool is_undecided = status.version.empty() || status.is_linking ||
                              status.availability == Availability::undecided;
    if (!is_undecided) {
      hosts_[status.hostname] = {
          public_addresses_of(status),
          status.public_addresses.empty() && !is_public_address(status.host_address),
          status.availability == Availability::available && !status.link_address.empty(), now};
    } else if (const auto known = hosts_.find(status.hostname); known != hosts_.end()) {
      known->second.last_seen = now;
    } else {
      is_complete_ = false;
    }
  }
  for (auto& [name, host] : hosts_) {
    if (now - host.last_seen > patience(name)) host.is_available = false;
  }
  has_unseen_public_host_ = std::ranges::any_of(listed, [this](const auto& host) {
    return !hosts_.contains(host.first) && is_public_address(host.second);
  });
}

std::set<std::string> PublicAddresses::list() const {
  const bool has_public_host =
      has_unseen_public_host_ || std::ranges::any_of(hosts_, [](const auto& host) {
        return std::ranges::any_of(host.second.addresses, is_public_address);
      });
  std::set<std::string> addresses;
  for (const auto& [name, host] : hosts_) {
    if (host.is_available && !(host.is_private && has_public_host))
      addresses.insert(host.addresses.begin(), host.addresses.end());
  }
  return addresses;
}

}  // namespace dockherd::agent
