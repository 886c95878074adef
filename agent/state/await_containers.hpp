// Waits for containers that are so new that a caller knows them before this host does.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// A caller that names a container by its full id has read that id in an answer, perhaps from
/// another host a moment ago. Returns when this host knows all containers that `references` name by
/// full id, or after half a second: then there is no such container. Does not wait for names and
/// parts of ids.
asio::awaitable<void> await_unseen_containers(const Herd& herd,
                                              std::vector<std::string> references);

}  // namespace dockherd::agent
