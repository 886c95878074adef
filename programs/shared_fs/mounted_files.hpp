// What all requests of one mount share, and what each of them does first and last.
#pragma once

#include <fuse3/fuse_lowlevel.h>
#include "programs/shared_fs/known_files.hpp"
#include "programs/shared_fs/nodes.hpp"

namespace dockherd::shared_fs {

struct MountedFiles {
  explicit MountedFiles(Client& server);

  /// In this process and in the kernel. Names are not taken from the kernel, which would need a
  /// lock that a change of this host may hold: a node that is gone answers ESTALE, and is then
  /// looked up again.
  void drop(Notice::Kind kind, const std::string& path);

  Client& client;
  ServerWatch watch;
  KnownFiles known{watch};
  Nodes nodes;
  fuse_session* session = nullptr;
};

/// One request of the kernel. It must be answered once.
class Request {
 public:
  explicit Request(fuse_req_t request)
      : files(*static_cast<MountedFiles*>(::fuse_req_userdata(request))), request_(request) {}

  /// Empty for what is not in the folder "files".
  std::string path_of(fuse_ino_t node) const { return files.nodes.find(node).path; }
  std::string path_of(fuse_ino_t folder, const char* name) const;

  Reply ask(Call call, const std::string& path, Numbers numbers = {},
            std::string_view data = {}) const;
  Ask asker() const;
  /// The same for a change, of which the server does not tell this mount. Returns an errno, or 0.
  int change(Call call, const std::string& path, Numbers numbers = {},
             std::string_view data = {}) const;
  void forget_attributes(const std::string& path) const;
  void forget_name(const std::string& path) const;

  /// Returns an errno, or 0. Then the kernel must get the entry.
  int find_entry(const std::string& path, fuse_entry_param& entry) const;
  void reply_entry(const std::string& path, int error = 0) const;
  void reply_attributes(fuse_ino_t node, std::int64_t handle = 0) const;
  /// For an error about the node itself.
  void reply_error(int error) const {
    ::fuse_reply_err(request_, error == ENOENT ? ESTALE : error);
  }

  MountedFiles& files;

 private:
  fuse_req_t request_;
};

inline int error_of(const Reply& reply) {
  return static_cast<int>(-std::min<std::int64_t>(reply.result, 0));
}

}  // namespace dockherd::shared_fs
