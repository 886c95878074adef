#include "programs/shared_fs/file_system.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <climits>
#include <cstdio>
#include <random>
#include "programs/shared_fs/mounted_files.hpp"

namespace dockherd::shared_fs {

namespace {

using File = fuse_file_info*;

std::int64_t handle_in(const fuse_file_info* file) {
  return file == nullptr ? 0 : static_cast<std::int64_t>(file->fh);
}

std::int64_t opening_for(int flags) {
  return ((flags & O_EXCL) != 0 ? std::int64_t{only_new} : 0) |
         ((flags & O_TRUNC) != 0 ? std::int64_t{empties} : 0) |
         ((flags & O_ACCMODE) != O_RDONLY ? std::int64_t{for_writing} : 0);
}

void note_open(const Request& request, fuse_ino_t id, std::int64_t handle, File file) {
  file->fh = static_cast<std::uint64_t>(handle);
  // Only the server knows where the end is. Pages that nobody can read or map are not worth
  // keeping.
  file->direct_io = (file->flags & O_APPEND) != 0 || (file->flags & O_ACCMODE) == O_WRONLY;
  request.files.nodes.change(id, [handle](Node& node) {
    ++node.opens;
    if (node.opens == 1 || handle > node.open_handle)
      node.open_handle = handle;  // A writer's, if any.
  });
}

void note_close(const Request& request, fuse_ino_t id) {
  const Node node = request.files.nodes.change(id, [](Node& each) { --each.opens; });
  if (node.opens == 0 && node.is_hidden) request.change(Call::remove, node.path);
}

void open_file(fuse_req_t kernels, fuse_ino_t id, File file) {
  const Request request(kernels);
  MountedFiles& files = request.files;
  const std::string path = request.path_of(id);
  const std::int64_t how = opening_for(file->flags) & ~std::int64_t{only_new};
  // The server tells of a change only while the attributes are cached.
  const Found found = files.known.attributes(request.asker(), path);
  const bool is_cached =
      how == 0 && found.error == 0 && files.known.seconds_left(found.reading) > 0;
  if (files.nodes.id_of(path) != id ||
      (found.error == 0 && !files.nodes.confirm(id, found.attributes)))
    return request.reply_error(ESTALE);
  Reply reply{is_cached ? files.nodes.find(id).unchanged_handle : 0, ""};
  file->keep_cache = reply.result != 0;
  if (reply.result == 0) reply = request.ask(Call::open, path, {how});
  if ((how & empties) != 0) request.forget_attributes(path);
  if (reply.result < 0) return request.reply_error(error_of(reply));
  files.nodes.change(id, [&](Node& node) {
    if (is_cached && files.known.seconds_left(found.reading) > 0)
      node.unchanged_handle = reply.result;
  });
  note_open(request, id, reply.result, file);
  if (::fuse_reply_open(kernels, file) != 0)
    files.nodes.change(id, [](Node& node) { --node.opens; });
}

void create_file(fuse_req_t kernels, fuse_ino_t folder, const char* name, mode_t mode, File file) {
  const Request request(kernels);
  const std::string path = request.path_of(folder, name);
  const Reply reply = request.ask(Call::open, path, {opening_for(file->flags) | creates, mode});
  request.forget_name(path);
  fuse_entry_param entry{};
  const int error = reply.result < 0 ? error_of(reply) : request.find_entry(path, entry);
  if (error != 0) {
    ::fuse_reply_err(kernels, error);
    return;
  }
  note_open(request, entry.ino, reply.result, file);
  MountedFiles& files = request.files;
  if (::fuse_reply_create(kernels, &entry, file) == 0) return;
  files.nodes.change(entry.ino, [](Node& node) { --node.opens; });
  files.nodes.forget(entry.ino, 1);
}

void read_file(fuse_req_t kernels, fuse_ino_t id, std::size_t size, off_t offset, File file) {
  const Request request(kernels);
  const Reply reply = request.ask(Call::read, request.path_of(id),
                                  {handle_in(file), offset, static_cast<std::int64_t>(size)});
  if (reply.result < 0) return request.reply_error(error_of(reply));
  ::fuse_reply_buf(kernels, reply.data.data(), std::min(reply.data.size(), size));
}

void write_file(fuse_req_t kernels, fuse_ino_t id, const char* bytes, std::size_t size,
                off_t offset, File file) {
  const Request request(kernels);
  const std::string path = request.path_of(id);
  const Reply reply =
      request.ask(Call::write, path, {handle_in(file), (file->flags & O_APPEND) != 0 ? -1 : offset},
                  {bytes, size});
  request.forget_attributes(path);
  if (reply.result < 0) return request.reply_error(error_of(reply));
  ::fuse_reply_write(kernels, std::min(static_cast<std::size_t>(reply.result), size));
}

void set_attributes(fuse_req_t kernels, fuse_ino_t id, struct stat* wanted, int which, File file) {
  const Request request(kernels);
  const std::string path = request.path_of(id);
  const auto has = [which](int flag) { return (which & flag) != 0; };
  const auto time_of = [&has](const timespec& time, int is_set, int is_now) {
    return has(is_now) ? timespec{0, UTIME_NOW} : has(is_set) ? time : timespec{0, UTIME_OMIT};
  };
  int error = 0;
  if (has(FUSE_SET_ATTR_MODE)) error = request.change(Call::set_mode, path, {wanted->st_mode});
  if (error == 0 && has(FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID))
    error = request.change(Call::set_owner, path,
                           {has(FUSE_SET_ATTR_UID) ? wanted->st_uid : UINT32_MAX,
                            has(FUSE_SET_ATTR_GID) ? wanted->st_gid : UINT32_MAX});
  if (error == 0 && has(FUSE_SET_ATTR_SIZE))
    error = request.change(Call::truncate, path, {handle_in(file), wanted->st_size});
  // A truncation sets the time by itself, also of a file that has another name by now.
  if (error == 0 && has(FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME) && !has(FUSE_SET_ATTR_SIZE)) {
    const timespec access = time_of(wanted->st_atim, FUSE_SET_ATTR_ATIME, FUSE_SET_ATTR_ATIME_NOW),
                   change = time_of(wanted->st_mtim, FUSE_SET_ATTR_MTIME, FUSE_SET_ATTR_MTIME_NOW);
    error = request.change(Call::set_times, path,
                           {access.tv_sec, access.tv_nsec, change.tv_sec, change.tv_nsec});
  }
  error == 0 ? request.reply_attributes(id, handle_in(file)) : request.reply_error(error);
}

/// A file that is open here gets another name until it is closed. Returns whether it has.
bool hide_if_open(const Request& request, const std::string& path) {
  Nodes& nodes = request.files.nodes;
  const auto id = nodes.id_of(path);
  if (!id || nodes.find(*id).opens == 0) return false;
  std::random_device random;
  const std::string hidden = path_in(
      parent_of(path), ".fuse_hidden" + std::to_string(random()) + std::to_string(random()));
  if (request.change(Call::rename, path, {}, hidden) != 0) return false;
  nodes.rename(path, hidden, false);
  // It may have been closed meanwhile.
  nodes.change(*id, [](Node& node) {
    node.is_hidden = true;
    ++node.opens;
  });
  note_close(request, *id);
  return true;
}

void remove_name(fuse_req_t kernels, fuse_ino_t folder, const char* name, Call call) {
  const Request request(kernels);
  const std::string path = request.path_of(folder, name);
  const int error = hide_if_open(request, path) ? 0 : request.change(call, path);
  if (error == 0) request.files.nodes.remove(path);
  ::fuse_reply_err(kernels, error);
}

void rename_entry(fuse_req_t kernels, fuse_ino_t folder, const char* name, fuse_ino_t new_folder,
                  const char* new_name, unsigned flags) {
  const Request request(kernels);
  Nodes& nodes = request.files.nodes;
  const std::string from = request.path_of(folder, name),
                    to = request.path_of(new_folder, new_name);
  if (flags == 0) hide_if_open(request, to);
  const int error = request.change(Call::rename, from, {flags}, to);
  // What is below a folder has other paths now, under which the server tells of nothing yet.
  const bool is_folder = nodes.find(nodes.id_of(from).value_or(0)).type != S_IFREG || flags != 0;
  if (error == 0) nodes.rename(from, to, (flags & RENAME_EXCHANGE) != 0);
  request.files.drop(is_folder ? Notice::Kind::everything : Notice::Kind::attributes,
                     is_folder ? "" : to);
  ::fuse_reply_err(kernels, error);
}

/// An open folder has the entries that it had when it was read from its beginning.
struct OpenFolder {
  std::shared_ptr<const Listing> listing;
  std::vector<const Listing::value_type*> entries;
};

OpenFolder* folder_in(File file) {
  return std::bit_cast<OpenFolder*>(file->fh);
}

void list_folder(fuse_req_t kernels, fuse_ino_t id, std::size_t size, off_t offset, File file) {
  const Request request(kernels);
  OpenFolder& folder = *folder_in(file);
  if (offset == 0 || !folder.listing) {
    if (const int error =
            request.files.known.list(request.asker(), request.path_of(id), folder.listing)) {
      ::fuse_reply_err(kernels, error);
      return;
    }
    folder.entries.clear();
    for (const auto& entry : *folder.listing) folder.entries.push_back(&entry);
  }
  std::string bytes(size, '\0');
  std::size_t used = 0;
  for (auto next = static_cast<std::size_t>(offset); next < folder.entries.size(); ++next) {
    const auto& [name, entry] = *folder.entries[next];
    struct stat status{};
    status.st_ino = static_cast<ino_t>(entry.inode);
    status.st_mode = static_cast<mode_t>(entry.mode);
    const std::size_t length = ::fuse_add_direntry(kernels, &bytes[used], size - used, name.c_str(),
                                                   &status, static_cast<off_t>(next + 1));
    if (length > size - used) break;
    used += length;
  }
  ::fuse_reply_buf(kernels, bytes.data(), used);
}

void tell_space(fuse_req_t kernels, fuse_ino_t) {
  const Reply reply = Request(kernels).ask(Call::space, "/");
  std::array<std::uint64_t, 4> numbers{};
  reply.data.copy(reinterpret_cast<char*>(numbers.data()), sizeof numbers);
  struct statvfs space{};
  std::tie(space.f_bsize, space.f_blocks, space.f_bfree, space.f_bavail) = std::tuple_cat(numbers);
  space.f_namemax = NAME_MAX;
  reply.result < 0 ? ::fuse_reply_err(kernels, error_of(reply))
                   : ::fuse_reply_statfs(kernels, &space);
}

void begin(void*, fuse_conn_info* connection) {
  connection->max_write = most_call_bytes;
  connection->want &= ~static_cast<unsigned>(FUSE_CAP_HANDLE_KILLPRIV);
  std::fputs("ready\n", stderr);
}

void add_operations_on_names(fuse_lowlevel_ops& all) {
  using Name = const char*;
  all.lookup = [](fuse_req_t kernels, fuse_ino_t folder, Name name) {
    const Request request(kernels);
    request.reply_entry(request.path_of(folder, name));
  };
  all.forget = [](fuse_req_t kernels, fuse_ino_t id, std::uint64_t lookups) {
    Request(kernels).files.nodes.forget(id, lookups);
    ::fuse_reply_none(kernels);
  };
  all.mkdir = [](fuse_req_t kernels, fuse_ino_t folder, Name name, mode_t mode) {
    const Request request(kernels);
    const std::string path = request.path_of(folder, name);
    request.reply_entry(path, request.change(Call::make_folder, path, {mode}));
  };
  all.mknod = [](fuse_req_t kernels, fuse_ino_t folder, Name name, mode_t mode, dev_t) {
    const Request request(kernels);
    const std::string path = request.path_of(folder, name);
    const int error =
        S_ISREG(mode) ? request.change(Call::open, path, {creates | only_new, mode}) : ENOSYS;
    request.forget_name(path);
    request.reply_entry(path, error);
  };
  all.symlink = [](fuse_req_t kernels, Name target, fuse_ino_t folder, Name name) {
    const Request request(kernels);
    const std::string path = request.path_of(folder, name);
    request.reply_entry(path, request.change(Call::symlink, path, {}, target));
  };
  all.link = [](fuse_req_t kernels, fuse_ino_t id, fuse_ino_t folder, Name name) {
    const Request request(kernels);
    const std::string path = request.path_of(folder, name), first = request.path_of(id);
    const int error = request.change(Call::link, first, {}, path);
    request.files.drop(Notice::Kind::attributes, first);
    request.reply_entry(path, error);
  };
  all.unlink = [](fuse_req_t kernels, fuse_ino_t folder, Name name) {
    remove_name(kernels, folder, name, Call::remove);
  };
  all.rmdir = [](fuse_req_t kernels, fuse_ino_t folder, Name name) {
    remove_name(kernels, folder, name, Call::remove_folder);
  };
  all.rename = rename_entry;
  all.create = create_file;
}

}  // namespace

fuse_lowlevel_ops operations() {
  fuse_lowlevel_ops all{};
  add_operations_on_names(all);
  all.init = begin;
  all.getattr = [](fuse_req_t kernels, fuse_ino_t id, File file) {
    Request(kernels).reply_attributes(id, handle_in(file));
  };
  all.setattr = set_attributes;
  all.readlink = [](fuse_req_t kernels, fuse_ino_t id) {
    const Request request(kernels);
    const Reply reply = request.ask(Call::read_link, request.path_of(id));
    // EINVAL: it is no link any more.
    if (reply.result < 0)
      return request.reply_error(reply.result == -EINVAL ? ESTALE : error_of(reply));
    ::fuse_reply_readlink(kernels, reply.data.c_str());
  };
  all.open = open_file;
  all.read = read_file;
  all.write = write_file;
  all.release = [](fuse_req_t kernels, fuse_ino_t id, File) {
    note_close(Request(kernels), id);
    ::fuse_reply_err(kernels, 0);
  };
  all.fsync = [](fuse_req_t kernels, fuse_ino_t id, int, File file) {
    const Request request(kernels);
    request.reply_error(error_of(request.ask(Call::sync, request.path_of(id), {handle_in(file)})));
  };
  all.opendir = [](fuse_req_t kernels, fuse_ino_t, File file) {
    file->fh = std::bit_cast<std::uint64_t>(new OpenFolder());
    if (::fuse_reply_open(kernels, file) != 0) delete folder_in(file);
  };
  all.readdir = list_folder;
  all.releasedir = [](fuse_req_t kernels, fuse_ino_t, File file) {
    delete folder_in(file);
    ::fuse_reply_err(kernels, 0);
  };
  all.fsyncdir = [](fuse_req_t kernels, fuse_ino_t id, int, File) {
    const Request request(kernels);
    request.reply_error(error_of(request.ask(Call::sync, request.path_of(id))));
  };
  all.statfs = tell_space;
  // Without these the kernel would grant the same lock on each host.
  all.getlk = [](fuse_req_t kernels, fuse_ino_t, File, struct flock*) {
    ::fuse_reply_err(kernels, ENOLCK);
  };
  all.setlk = [](fuse_req_t kernels, fuse_ino_t, File, struct flock*, int) {
    ::fuse_reply_err(kernels, ENOLCK);
  };
  all.flock = [](fuse_req_t kernels, fuse_ino_t, File, int) { ::fuse_reply_err(kernels, ENOLCK); };
  return all;
}

}  // namespace dockherd::shared_fs
