// Two connected sockets, one of which can be handed to libcurl.
#pragma once

#include "base/error.hpp"
#include "base/owned_descriptor.hpp"

namespace dockherd::cli {

/// Both ends block.
struct LoopbackPair {
  OwnedDescriptor for_curl, other;
};

/// socketpair() will not do: libcurl 7.88, which Debian 12 has, ignores
/// CURL_SOCKOPT_ALREADY_CONNECTED and calls connect() again. Linux answers that call with success
/// only for a TCP socket whose first connect() did not block.
Result<LoopbackPair> make_loopback_pair();

}  // namespace dockherd::cli
