// Calls the server of a cluster's files. Each call has a connection to itself, and makes it again
// when it breaks.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/owned_descriptor.hpp"
#include "programs/shared_fs/protocol.hpp"

namespace dockherd::shared_fs {

struct Reply {
  std::int64_t result = 0;
  std::string data;
};

class Client {
 public:
  Client(std::string server, std::string secret);

  /// Ends with EIO when `waits` says so, or when a change may or may not have been created.
  Reply call(CallHead head, std::string_view path, std::string_view data, const Patience& waits);
  /// A connection for notices. Not open when there is none; `is_known` is then cleared if that is
  /// because the server is of an older release.
  OwnedDescriptor connect_for_notices(bool& is_known);

 private:
  struct Connection {
    OwnedDescriptor socket;
    std::uint32_t address = 0;
  };

  Connection take_idle();
  void put_back(Connection connection);
  OwnedDescriptor connect();
  void look_up();

  const std::string server_, secret_;
  std::int64_t id_ = 0;
  std::atomic<std::uint32_t> address_ = 0;  // The last that was found: names need the agent.
  std::mutex idle_mutex_;
  /// The last is taken first: TCP starts slowly on one that has been idle.
  std::vector<Connection> idle_;
};

}  // namespace dockherd::shared_fs
