// What a create has to consider about hosts that are lost or forgotten.
#pragma once

#include <string>

#include "agent/state/herd.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

/// Compose changes a container by creating a new one. If the old one was rescheduled to this host,
/// the new one inherits its labels for that, so that the original is still retired when its host
/// returns. `body` outlives the call.
asio::awaitable<void> inherit_superseded(docker_client::Docker& docker, json& body,
                                         TimePoint deadline);
/// Whether a container with these labels has got them so. Pure.
bool has_inherited_superseded(const std::map<std::string, std::string>& labels);

/// A warning when the create adds a named volume that a forgotten host may have had; else empty. A
/// volume that the herd has created is known on all hosts, with its home.
asio::awaitable<std::string> forgotten_data_warning(Herd& herd, docker_client::Docker& docker,
                                                    json body, TimePoint deadline);

}  // namespace dockherd::agent
