// Reads the kernel's table of TCP sockets. Pure.
#pragma once

#include <cstddef>
#include <string_view>

namespace dockherd::task_helper {

/// How many clients are connected to listening ports, or still wait for an answer. Those on
/// loopback, such as health checks, do not count. `table`: /proc/net/tcp, /proc/net/tcp6 or both.
std::size_t clients_in(std::string_view table);

}  // namespace dockherd::task_helper
