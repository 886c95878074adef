#include "placement/container_places.hpp"

#include "base/hex.hpp"

namespace dockherd::placement {

ContainerPlaces::ContainerPlaces(const std::vector<std::string>& names,
                                 std::span<const HostFacts> hosts) {
  for (const std::string& name : names) {
    const auto [entry, is_new] = asked_.try_emplace(name);
    if (!is_new) continue;
    std::string_view container = entry->first;
    const std::size_t slash = container.rfind('/');
    if (slash != std::string_view::npos) {
      entry->second.node = container.substr(0, slash);
      container.remove_prefix(slash + 1);
    }
    by_container_.emplace(container, &entry->second);
    if (is_hex(container)) by_digits_[container.size()].emplace(container, &entry->second);
  }
  if (asked_.empty()) return;
  for (std::size_t place = 0; place < hosts.size(); ++place) {
    for (const ContainerFacts& container : hosts[place].containers) {
      look_at(container, hosts[place], place);
    }
  }
}

void ContainerPlaces::Asked::note(Places& places, const HostFacts& host, std::size_t place) const {
  if (!node.empty() && node != host.name && node != host.id) return;
  if (places.empty() || places.back() != place) places.push_back(place);
}

void ContainerPlaces::look_at(const ContainerFacts& container, const HostFacts& host,
                              std::size_t place) {
  const auto note_exact = [&](std::string_view text) {
    const auto [begin, end] = by_container_.equal_range(text);
    for (auto found = begin; found != end; ++found) {
      found->second->note(found->second->exact, host, place);
    }
  };
  note_exact(container.id);
  for (const std::string_view name : container.names) {
    note_exact(name.starts_with('/') ? name.substr(1) : name);
  }
  for (const auto& [size, asked] : by_digits_) {
    const auto [begin, end] = asked.equal_range(std::string_view(container.id).substr(0, size));
    for (auto found = begin; found != end; ++found) {
      found->second->note(found->second->by_digits, host, place);
    }
  }
}

const Places& ContainerPlaces::of(const std::string& name) const {
  const Asked& asked = asked_.find(name)->second;
  return asked.exact.empty() ? asked.by_digits : asked.exact;
}

}  // namespace dockherd::placement
