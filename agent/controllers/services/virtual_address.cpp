#include "agent/controllers/services/virtual_address.hpp"

#include <algorithm>

#include "base/fnv1a.hpp"
#include "base/json_path.hpp"
#include "base/split.hpp"
#include "engine_api/networks/borrowed_address.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

namespace {

constexpr std::uint32_t most_addresses_probed = 8'192;

}  // namespace

std::string choose_virtual_address(const engine_api::NetworkSpan& span, const std::string& service,
                                   const std::string& before, const std::set<std::string>& taken) {
  using engine_api::Subnet;
  auto room = engine_api::address_room_of(span);
  if (!room) return "";
  if (engine_api::is_in_subnet(room->within, std::string(halves_of(before, '/').first)))
    return before;
  std::string suffix;
  for (const json& pool : span.pools) {
    if (const auto subnet = engine_api::parse_subnet(find_text(pool, "Subnet")))
      suffix = "/" + std::to_string(subnet->prefix_length());
  }
  for (const auto& [host, range] : span.ranges) room->taken.push_back(range);
  const auto quarter = static_cast<std::uint32_t>(1ULL << (32 - room->within.prefix_length()) >> 2);
  const std::uint32_t first = room->within.canonical().address().to_uint() + quarter;
  const std::uint64_t start = mixed(fnv1a(fnv1a_start, service)) >> 32;
  for (std::uint32_t tried = 0; tried < std::min(quarter, most_addresses_probed); ++tried) {
    const Subnet one(
        boost::asio::ip::address_v4(first + static_cast<std::uint32_t>((start + tried) % quarter)),
        32);
    const auto has_it = [&one](const Subnet& each) { return engine_api::overlap(each, one); };
    if (std::string address = one.address().to_string();
        !taken.contains(address) && std::ranges::none_of(room->taken, has_it))
      return address.append(suffix);
  }
  return "";
}

std::map<std::string, std::string> fixed_addresses_of(const TaskRevision& revision) {
  std::map<std::string, std::string> addresses;
  const json container = model::extension_json(revision.service_labels, model::container_extension);
  for (const auto& [network, endpoint] : endpoints_in_create(container).items()) {
    if (std::string address = engine_api::address_set_in(endpoint); !address.empty())
      addresses[network] = std::move(address);
  }
  return addresses;
}

bool has_virtual_address(const Service& service, const std::string& network,
                         const std::string& address) {
  const auto& addresses = service.current().addresses;
  return !service.is_removed && addresses.contains(network) &&
         addresses.at(network).starts_with(address + "/");
}

}  // namespace dockherd::agent
