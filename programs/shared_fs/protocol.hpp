// What the two ends of shared files say. A connection begins with the cluster's secret. Each call
// names its file by path, and an open file by a handle, too, which tells it from another file at
// that path. So the server keeps no file open between calls. All releases speak with each other: a
// server answers a call that it does not know with ENOSYS, and then the mount caches nothing.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace dockherd::shared_fs {

static_assert(std::endian::native == std::endian::little,
              "messages are sent as they are in memory");

inline constexpr std::uint16_t port = 7490;
inline constexpr std::int64_t most_path_bytes = 8'192, most_call_bytes = 1 << 20,
                              most_reply_bytes = 64 << 20;

/// With what their numbers and their data are.
enum class Call : std::int64_t {
  hello,       ///< The mount's id, or 0. Data: the secret.
  attributes,  ///< Handle or 0.
  list,
  read_link,
  space,
  read,         ///< Handle, offset, size.
  sync,         ///< Handle or 0. Up to here, calls may be repeated.
  open,         ///< Opening, mode. Returns a handle.
  write,        ///< Handle, offset or -1 for the end.
  truncate,     ///< Handle or 0, size.
  make_folder,  ///< Mode.
  remove,
  remove_folder,
  symlink,               ///< Data: where it leads.
  link,                  ///< Data: the new path.
  rename,                ///< Flags. Data: the new path.
  set_mode,              ///< Mode.
  set_owner,             ///< User, group.
  set_times,             ///< Seconds and nanoseconds of access and of modification.
  list_with_attributes,  ///< Each entry is its Attributes, its name and a zero.
  watch,                 ///< From then on the connection carries Notices.
};

inline bool only_reads(Call call) {
  return call <= Call::sync || call == Call::list_with_attributes;
}

/// A mount may use what it has cached for so long after it has asked for a lease. Before the server
/// answers a change, the other mounts have dropped what it outdates, or their leases have ended.
inline constexpr std::chrono::milliseconds lease_length{2'000};

/// A path follows.
struct Notice {
  enum class Kind : std::int64_t {
    lease,       ///< Asked for, and then granted after all earlier notices.
    attributes,  ///< Of the path; also that it is missing.
    listing,
    everything,
    dropped,  ///< From the mount: it has acted on all notices up to the number.
  };
  Kind kind;
  std::int64_t number, path_bytes;
};

/// "/" for "/a" and for "/".
inline std::string parent_of(std::string_view path) {
  return std::string(path.substr(0, std::max<std::size_t>(path.rfind('/'), 1)));
}
inline std::string path_in(std::string_view folder, std::string_view name) {
  return std::string(folder).append(folder.ends_with('/') ? "" : "/").append(name);
}

enum Opening : std::int64_t { creates = 1, only_new = 2, empties = 4, for_writing = 8 };

using Numbers = std::array<std::int64_t, 4>;

/// The path and the data follow.
struct CallHead {
  Call call;
  Numbers numbers;
  std::uint32_t user, group;
  std::int64_t path_bytes, data_bytes;
};

/// The data follow.
struct ReplyHead {
  std::int64_t result;  ///< Below 0: an errno.
  std::int64_t data_bytes;
};

struct Attributes {
  std::int64_t inode, mode, links, user, group, size, blocks;
  std::array<std::int64_t, 6> times;  ///< Of access, modification and change.
};

template <typename Plain>
std::string bytes_of(const Plain& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

/// Is asked each second while a socket is not ready: whether to go on waiting.
using Patience = std::function<bool()>;

/// `has_more`: the rest of the message follows at once.
bool send_all(int socket, std::string_view bytes, const Patience& waits, bool has_more = false);
bool receive_all(int socket, void* into, std::size_t size, const Patience& waits);
/// Sends small messages at once, and notices a host that is gone.
void tune(int socket);
/// Throws with errno's text when `result` is below 0.
int checked(int result, const std::string& what);

}  // namespace dockherd::shared_fs
