// A port that a service publishes: Swarm's PortConfig, decoded. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/json_reader.hpp"

namespace dockherd::model {

struct PortConfig {
  std::string name;
  std::string protocol = "tcp";
  std::uint64_t target = 0;
  std::uint64_t published = 0;  ///< 0: the herd or the daemon chooses it.
  bool is_ingress = true;       ///< Every host serves it. Otherwise the task's daemon publishes it.

  /// Such as "8080/tcp".
  std::string published_name() const { return std::to_string(published) + "/" + protocol; }
  std::string target_name() const { return std::to_string(target) + "/" + protocol; }
  bool operator==(const PortConfig&) const = default;
};

void to_json(json& value, const PortConfig& port);
void from_json(const json& value, PortConfig& port);

}  // namespace dockherd::model
