#include "agent/network/lasting_addresses.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd::agent {

namespace {

/// A smaller network has no addresses to spare.
constexpr int longest_prefix_with_room = 22;

std::vector<std::string> addresses_named_for(std::string_view list, std::string_view network) {
  std::vector<std::string> addresses;
  for (const auto& entry : split_at(list, ",")) {
    const auto [name, address] = halves_of(entry, '=');
    if (name == network && addresses.size() < most_former_addresses &&
        parse_ip(std::string(address), IpVersion::four))
      addresses.emplace_back(address);
  }
  return addresses;
}

std::vector<std::string> former_addresses_in(const json& inspection, const std::string& network) {
  const std::string label = text_at(inspection, {"Config", "Labels", former_addresses_label});
  const auto [heir, list] = halves_of(label, ':');
  const std::string name = find_text(inspection, "Name"), meant = "/" + std::string(heir);
  const bool is_meant = name == meant || name.starts_with(meant + arriving_mark) ||
                        name == leaving_name(meant, find_text(inspection, "Id"));
  return addresses_named_for(is_meant ? list : "", network);
}

}  // namespace

void read_lasting_addresses(const json& inspection, const OwnNetwork& network, Endpoint& endpoint) {
  const json& labels = member_at(inspection, {"Config", "Labels"});
  endpoint.former_addresses = former_addresses_in(inspection, network.name);
  if (!is_service_task(find_text(inspection, "Name"), find_text(labels, swarm_task_label))) return;
  const auto named = addresses_named_for(find_text(labels, virtual_addresses_label), network.name);
  if (!named.empty()) endpoint.virtual_address = named.front();
}

std::string former_addresses_after(const json& inspection, const std::string& name,
                                   const std::set<std::string>& herd_wide_networks) {
  std::vector<std::string> entries;
  for (const std::string& network : herd_wide_networks) {
    const json& endpoint = member_at(inspection, {"NetworkSettings", "Networks", network});
    std::vector<std::string> addresses = former_addresses_in(inspection, network);
    const std::string own = find_text(endpoint, "IPAddress");
    if (!own.empty() && !std::ranges::contains(addresses, own) &&
        member_at(endpoint, {"IPPrefixLen"}) <= longest_prefix_with_room)
      addresses.push_back(own);
    if (addresses.size() > most_former_addresses) addresses.erase(addresses.begin() + 1);
    for (const std::string& address : addresses) entries.push_back((network + "=").append(address));
  }
  return entries.empty() ? "" : name + ":" + join(entries, ",");
}

}  // namespace dockherd::agent
