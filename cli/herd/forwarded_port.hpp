// A local port that leads to a port of a container, through the connection to the herd.
#pragma once

#include "cli/herd/local_relay.hpp"

namespace dockherd::cli {

/// `target` must outlive the opener.
LocalRelay::Opener container_port_opener(const HerdTarget& target, const std::string& container,
                                         std::uint16_t port);

/// Opens one connection and closes it again.
Result<void> try_opener(const HerdClient& herd, const LocalRelay::Opener& opener);

/// Serves `local_port`, or any free port for 0, until Ctrl-C. Returns the exit code.
int forward_port(const HerdClient& herd, std::uint16_t local_port,
                 LocalRelay::OpenerFactory make_opener,
                 const std::function<void(const std::string& port)>& on_listening);

}  // namespace dockherd::cli
