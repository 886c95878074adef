// Whether the unix socket at a path is another one than before.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "base/socket_file.hpp"

namespace dockherd::docker_client {

/// Notices that another socket has taken a path.
class SocketWatch {
 public:
  /// Empty: there is no such socket, and nothing ever changes.
  explicit SocketWatch(std::string path = {}) : path_(std::move(path)) {}

  /// True once for each socket that has replaced another.
  bool has_changed();

 private:
  std::string path_;
  std::optional<SocketFile> seen_;
};

}  // namespace dockherd::docker_client
