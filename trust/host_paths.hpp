// Checks paths of a host that a container asks for against those that a user may have. Pure: links
// on the host cannot be followed from here, so users must not be able to make links to elsewhere in
// an allowed directory (docs/concepts/security.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd::trust {

/// "/srv//data/./x/../y/" as "/srv/data/y". Nothing for a path that is not absolute, or that leads
/// above the root.
std::optional<std::string> normal_path(std::string_view path);

/// Whether both are the same or `path` is within `directory`. Normal paths.
bool is_within(std::string_view path, std::string_view directory);

/// Whether the path gives access to the daemon itself: whether it is, contains or is within the
/// socket or a directory of Docker, containerd or dockherd.
bool gives_docker(std::string_view normal);

/// Whether one of the directories holds the path.
bool is_within_any(std::string_view normal, const std::vector<std::string>& directories);

}  // namespace dockherd::trust
