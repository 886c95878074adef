#include "engine_api/networks/known_networks.hpp"

#include "base/fnv1a.hpp"
#include "base/object_text.hpp"

namespace dockherd::engine_api {

namespace {

/// Docker's Swarm mode counts upwards from 4096; these are the upper half.
constexpr std::uint32_t first_vni = 0x800000;

void add_subnet(std::vector<Subnet>& subnets, const std::string& text) {
  if (const auto subnet = parse_subnet(text)) subnets.push_back(*subnet);
}

void add_subnets_of(std::string_view ipam, std::vector<Subnet>& subnets) {
  const auto object = ObjectText::sliced(ipam);
  const auto pools = object ? elements_of(object->find("Config")) : std::nullopt;
  if (!pools) return;
  for (const std::string_view pool : *pools) {
    const auto members = ObjectText::sliced(pool);
    if (members) add_subnet(subnets, string_of(members->find("Subnet")).value_or(""));
  }
}

}  // namespace

KnownNetworks read_networks(std::span<const HostAnswer> lists, const std::string& name,
                            const std::vector<HerdNode>& hosts, std::uint32_t preferred_vni) {
  KnownNetworks known;
  for (const HerdNode& host : hosts) {
    for (const std::string& subnet : host.subnets) add_subnet(known.subnets, subnet);
  }
  for (const HostAnswer& list : lists) {
    const auto networks = list.status == 200 ? elements_of(list.body) : std::nullopt;
    if (!networks) continue;
    for (const std::string_view text : *networks) {
      const auto network = ObjectText::sliced(text);
      if (!network) continue;
      add_subnets_of(network->find("IPAM"), known.subnets);
      const auto span = span_in(network->find("Labels"));
      if (span) known.vnis.insert(span->vni);
      if (string_of(network->find("Name")) != name) continue;
      known.holders.insert(list.hostname);
      if (!span) continue;
      if (!known.span || (span->vni == preferred_vni && known.span->vni != preferred_vni))
        known.span = span;
      if (known.span->vni == span->vni)
        known.span->ranges.insert(span->ranges.begin(), span->ranges.end());
    }
  }
  return known;
}

std::uint32_t choose_vni(const std::string& name, std::int64_t moment,
                         const std::set<std::uint32_t>& taken) {
  std::uint64_t hash = fnv1a(fnv1a(fnv1a_start, name), std::to_string(moment));
  for (;;) {
    hash = mixed(hash + 1);
    const std::uint32_t vni = first_vni | static_cast<std::uint32_t>(hash % first_vni);
    if (!taken.contains(vni)) return vni;
  }
}

}  // namespace dockherd::engine_api
