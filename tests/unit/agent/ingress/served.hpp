// Containers that offer something, for the tests of a host's entry.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "model/served_container.hpp"

namespace dockherd::agent {

/// "a" as a container's full id.
inline std::string full_id(char digit) {
  return std::string(64, digit);
}

/// A container at that address of the network "shop".
inline model::ServedContainer served(char digit, const std::string& address) {
  model::ServedContainer container;
  container.id = full_id(digit);
  container.addresses.push_back({"shop", address});
  return container;
}

/// The same with a published TCP port.
inline model::ServedContainer publishing(char digit, const std::string& address, std::uint16_t host,
                                         std::uint16_t own = 80) {
  model::ServedContainer container = served(digit, address);
  container.ports.push_back({host, own});
  return container;
}

}  // namespace dockherd::agent
