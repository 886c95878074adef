// Creates a container on several networks with daemons that create it on one only. It joins the
// others before anybody knows of it.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/json_reader.hpp"
#include "docker_client/docker.hpp"

namespace dockherd::agent {

/// Networks, each with its EndpointSettings.
using LaterNetworks = std::vector<std::pair<std::string, json>>;

/// Takes out of a create body all networks but the one that the container is created on. Pure.
LaterNetworks take_later_networks(json& body);

/// Copies the MAC address of the only network to where daemons before API 1.44 look for it. Returns
/// whether it did. Pure.
bool move_mac_address(json& body);

/// POST /containers/create for a daemon of any version: those before API 1.44 refuse a second
/// network. A container that cannot join all its networks is removed again, and the refusal is the
/// answer.
asio::awaitable<Result<docker_client::DockerResponse>> create_on_networks(
    docker_client::Docker& docker, docker_client::DockerRequest create, json body);

}  // namespace dockherd::agent
