#include "programs/shared_fs/mounted_files.hpp"

#include <thread>

namespace dockherd::shared_fs {

namespace {

using Clock = std::chrono::steady_clock;

/// A process that has got a signal waits less than `docker rm -f` does.
constexpr std::chrono::seconds longest_wait{60}, longest_signalled_wait{3};
/// The kernel creates a node a moment after it has been told of it.
constexpr std::chrono::milliseconds node_created_within{20};
constexpr double for_ever = 1e9;

template <typename Field>
void set(Field& field, std::int64_t value) {
  field = static_cast<Field>(value);
}

struct stat status_of(const Attributes& told) {
  struct stat status{};
  set(status.st_ino, told.inode);
  set(status.st_mode, told.mode);
  set(status.st_nlink, told.links);
  set(status.st_uid, told.user);
  set(status.st_gid, told.group);
  set(status.st_size, told.size);
  set(status.st_blocks, told.blocks);
  set(status.st_blksize, most_call_bytes);
  std::size_t next = 0;
  for (timespec* time : {&status.st_atim, &status.st_mtim, &status.st_ctim}) {
    set(time->tv_sec, told.times[next++]);
    set(time->tv_nsec, told.times[next++]);
  }
  return status;
}

/// The daemon mounts the server's root as root, so a false server must not make it a link to the
/// host's files.
Found checked_for(const std::string& path, Found found) {
  if (path == "/") found.attributes.mode = S_IFDIR | 0777;
  return found;
}

}  // namespace

MountedFiles::MountedFiles(Client& server)
    : client(server), watch(server, std::bind_front(&MountedFiles::drop, this)) {}

void MountedFiles::drop(Notice::Kind kind, const std::string& path) {
  known.drop(kind, path);
  if (kind == Notice::Kind::listing) return;
  for (const auto& [id, told] : nodes.outdate(path)) {
    while (::fuse_lowlevel_notify_inval_inode(session, id, -1, 0) == -ENOENT &&
           Clock::now() - told < node_created_within)
      std::this_thread::sleep_for(std::chrono::microseconds(100));
  }
}

std::string Request::path_of(fuse_ino_t folder, const char* name) const {
  if (folder == Nodes::root) return name == std::string_view("files") ? "/" : "";
  const std::string above = path_of(folder);
  return above.empty() ? "" : path_in(above, name);
}

Reply Request::ask(Call call, const std::string& path, Numbers numbers,
                   std::string_view data) const {
  if (path.empty()) return {-ENOENT, ""};
  if (std::ssize(path) > most_path_bytes) return {-ENAMETOOLONG, ""};
  const fuse_ctx& caller = *::fuse_req_ctx(request_);
  const Patience waits = [this, began = Clock::now()] {
    return Clock::now() - began <=
           (::fuse_req_interrupted(request_) != 0 ? longest_signalled_wait : longest_wait);
  };
  return files.client.call({call, numbers, caller.uid, caller.gid, 0, 0}, path, data, waits);
}

Ask Request::asker() const {
  return [this](Call call, const std::string& path, Numbers numbers) {
    return ask(call, path, numbers);
  };
}

void Request::forget_attributes(const std::string& path) const {
  files.known.drop(Notice::Kind::attributes, path);
  if (!path.empty()) files.nodes.outdate(path);
}

void Request::forget_name(const std::string& path) const {
  forget_attributes(path);
  forget_attributes(parent_of(path));
  files.known.drop(Notice::Kind::listing, parent_of(path));
}

int Request::change(Call call, const std::string& path, Numbers numbers,
                    std::string_view data) const {
  const Reply reply = ask(call, path, numbers, data);
  const bool is_of_a_name = call >= Call::make_folder && call <= Call::rename;
  is_of_a_name ? forget_name(path) : forget_attributes(path);
  if (call == Call::link || call == Call::rename) forget_name(std::string(data));
  return error_of(reply);
}

int Request::find_entry(const std::string& path, fuse_entry_param& entry) const {
  if (path.empty()) return ENOENT;
  const Found found = checked_for(path, files.known.attributes(asker(), path));
  if (found.error != 0) return found.error;
  entry.ino = files.nodes.look_up(path, found.attributes);
  entry.attr = status_of(found.attributes);
  // Only now, so that a notice either shortens this or finds the node.
  entry.attr_timeout = entry.entry_timeout = files.known.seconds_left(found.reading);
  return 0;
}

void Request::reply_entry(const std::string& path, int error) const {
  fuse_entry_param entry{};
  if (error == 0) error = find_entry(path, entry);
  if (error != 0) ::fuse_reply_err(request_, error);
  if (error == 0 && ::fuse_reply_entry(request_, &entry) != 0) files.nodes.forget(entry.ino, 1);
}

void Request::reply_attributes(fuse_ino_t id, std::int64_t handle) const {
  if (id == Nodes::root) {
    const struct stat status = status_of({1, S_IFDIR | 0555, 1, 0, 0, 0, 0, {}});
    ::fuse_reply_attr(request_, &status, for_ever);
    return;
  }
  const Node node = files.nodes.find(id);
  const bool has_its_path = files.nodes.id_of(node.path) == id;
  Found found{ESTALE};
  // An open file that has changed may be another one with the same inode.
  if (has_its_path && (handle == 0 || handle == node.unchanged_handle))
    found = checked_for(node.path, files.known.attributes(asker(), node.path));
  bool is_it = found.error == 0 && files.nodes.confirm(id, found.attributes);
  if (handle == 0 && node.opens > 0) handle = node.open_handle;
  if (!is_it && handle != 0 &&
      (found.error == 0 || found.error == ENOENT || found.error == ESTALE)) {
    found = files.known.attributes(asker(), node.path, handle);
    is_it = found.error == 0 && files.nodes.confirm(id, found.attributes);
  }
  if (!is_it) return reply_error(found.error == 0 ? ESTALE : found.error);
  const struct stat status = status_of(found.attributes);
  ::fuse_reply_attr(request_, &status, has_its_path ? files.known.seconds_left(found.reading) : 0);
}

}  // namespace dockherd::shared_fs
