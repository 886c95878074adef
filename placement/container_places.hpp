// Finds the hosts of containers that a client names. Pure.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "placement/kept_together.hpp"

namespace dockherd::placement {

/// Looks at each container once, however many names are asked for.
class ContainerPlaces {
 public:
  /// `names`: as clients name them (id, its first digits, name, node/name).
  ContainerPlaces(const std::vector<std::string>& names, std::span<const HostFacts> hosts);
  ContainerPlaces(const ContainerPlaces&) = delete;
  ContainerPlaces& operator=(const ContainerPlaces&) = delete;

  /// Like the daemon, prefers a full id or a name to the beginning of an id. Empty: no host has it.
  const Places& of(const std::string& name) const;

 private:
  struct Asked {
    std::string_view node;  // Empty: any.
    Places exact;
    Places by_digits;

    void note(Places& places, const HostFacts& host, std::size_t place) const;
  };
  using AskedByText = std::multimap<std::string_view, Asked*>;

  void look_at(const ContainerFacts& container, const HostFacts& host, std::size_t place);

  std::map<std::string, Asked, std::less<>> asked_;
  AskedByText by_container_;                      // By the name without the host.
  std::map<std::size_t, AskedByText> by_digits_;  // By the number of digits.
};

}  // namespace dockherd::placement
