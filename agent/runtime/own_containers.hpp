// This host's containers as guests of the herd.
#pragma once

#include "agent/runtime/replace/move_parts.hpp"

namespace dockherd::agent {

struct OwnContainer {
  std::string id;
  std::string owner;
  bool runs = false;
  bool is_guest = false;  ///< Not a resident, a part of the agent, or a move's own container.
  bool is_task = false;   ///< Of a job.
};

/// Pure.
OwnContainer own_container(const docker_client::ContainerSummary& summary, std::string_view name);

asio::awaitable<Result<std::vector<OwnContainer>>> own_containers(const MoveParts& parts);

/// A container's own grace time may be endless.
inline constexpr std::chrono::seconds longest_forced_grace{120};

/// As the verb does it, so a start claims the container's fixed addresses.
asio::awaitable<Result<void>> act_on(const MoveParts& parts, std::string id,
                                     ContainerAction action);

}  // namespace dockherd::agent
