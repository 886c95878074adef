// Gives another host the very image that a container runs on, whatever its tag means by now.
#pragma once

#include "agent/runtime/image_check.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

/// The name that an image gets when its own means another by now.
std::string moved_image_name(const std::string& id);
/// A copy of an image does not keep its digest, so it gets this name. Empty for a name without one.
std::string digest_alias_of(const std::string& image);
/// "repo=…&tag=…".
std::string repo_and_tag(const std::string& image);

/// Returns the name that `to` has for it: `name`, or moved_image_name(). `used` is its inspection
/// on `from`, which is this host. With `compares_builds`, another build that runs alike is not
/// enough.
asio::awaitable<Result<std::string>> bring_image_to(const HostDaemon& to, const HostDaemon& from,
                                                    ImageCheck& images, std::string name,
                                                    const json& used, bool compares_builds);

}  // namespace dockherd::agent
