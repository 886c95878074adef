#include "programs/shared_fs/file_system.hpp"

#include <dirent.h>
#include <fuse3/fuse.h>
#include <sys/mount.h>
#include <unistd.h>
#include <csignal>
#include <cstdio>
#include <stdexcept>

namespace dockherd::shared_fs {

namespace {

constexpr std::string_view top = "/files";
/// A process that has got a signal waits less than `docker rm -f` does.
constexpr time_t longest_wait = 60, longest_signalled_wait = 3, longest_first_wait = 5;
constexpr uid_t nobody = 65'534;

time_t uptime() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec;
}

/// Empty for what is not in `top`.
std::string at_server(const char* path) {
  if (path == nullptr) return "";
  return path == top ? "/" : std::string_view(path).starts_with("/files/") ? path + top.size() : "";
}

Reply ask(Call call, const char* path, Numbers numbers = {}, std::string_view data = {}) {
  const std::string there = at_server(path);
  if (there.empty()) return {-ENOENT, ""};
  const fuse_context& caller = *::fuse_get_context();
  const Patience waits = [began = uptime()] {
    return uptime() - began <= (::fuse_interrupted() != 0 ? longest_signalled_wait : longest_wait);
  };
  return static_cast<Client*>(caller.private_data)
      ->call({call, numbers, caller.uid, caller.gid, 0, 0}, there, data, waits);
}

int status_of(const Reply& reply) {
  return static_cast<int>(std::min<std::int64_t>(reply.result, 0));
}

int change(Call call, const char* path, Numbers numbers = {}, std::string_view data = {}) {
  return status_of(ask(call, path, numbers, data));
}

template <typename Plain>
Plain plain_in(const Reply& reply) {
  Plain value{};
  reply.data.copy(reinterpret_cast<char*>(&value), sizeof value);
  return value;
}

template <typename Field>
void set(Field& field, std::int64_t value) {
  field = static_cast<Field>(value);
}

std::int64_t handle_in(const fuse_file_info* file) {
  return file == nullptr ? 0 : static_cast<std::int64_t>(file->fh);
}

int get_attributes(const char* path, struct stat* status, fuse_file_info* file) {
  if (path != nullptr && path == std::string_view("/")) {
    status->st_mode = S_IFDIR | 0555;
    status->st_ino = status->st_nlink = 1;
    return 0;
  }
  const Reply reply = ask(Call::attributes, path, {handle_in(file)});
  const auto told = plain_in<Attributes>(reply);
  set(status->st_ino, told.inode);
  set(status->st_mode, told.mode);
  // The daemon mounts `top` as root, so a false server must not make it a link to the host's files.
  if (path != nullptr && path == top) status->st_mode = S_IFDIR | 0777;
  set(status->st_nlink, told.links);
  set(status->st_uid, told.user);
  set(status->st_gid, told.group);
  set(status->st_size, told.size);
  set(status->st_blocks, told.blocks);
  set(status->st_blksize, most_call_bytes / 8);
  std::size_t next = 0;
  for (timespec* time : {&status->st_atim, &status->st_mtim, &status->st_ctim}) {
    set(time->tv_sec, told.times[next++]);
    set(time->tv_nsec, told.times[next++]);
  }
  return status_of(reply);
}

int list_folder(const char* path, void* list, fuse_fill_dir_t add, off_t, fuse_file_info*,
                fuse_readdir_flags) {
  const Reply reply = ask(Call::list, path);
  struct stat status {};
  status.st_ino = UINT32_MAX;  // Not known.
  for (std::size_t at = 0; at < reply.data.size();
       at += std::string_view(&reply.data[at + 1]).size() + 2) {
    set(status.st_mode, DTTOIF(reply.data[at] & 15));
    add(list, &reply.data[at + 1], &status, 0, {});
  }
  return status_of(reply);
}

int open_with(const char* path, std::int64_t how, mode_t mode, fuse_file_info* file) {
  if ((file->flags & O_EXCL) != 0) how |= only_new;
  if ((file->flags & O_TRUNC) != 0) how |= empties;
  if ((file->flags & O_ACCMODE) != O_RDONLY) how |= for_writing;
  const Reply reply = ask(Call::open, path, {how, mode});
  set(file->fh, reply.result);
  // Only the server knows where the end is.
  file->direct_io = (file->flags & O_APPEND) != 0;
  return status_of(reply);
}

int read_file(const char* path, char* into, std::size_t size, off_t offset, fuse_file_info* file) {
  const Reply reply =
      ask(Call::read, path, {handle_in(file), offset, static_cast<std::int64_t>(size)});
  return reply.result < 0 ? status_of(reply) : static_cast<int>(reply.data.copy(into, size));
}

int write_file(const char* path, const char* bytes, std::size_t size, off_t offset,
               fuse_file_info* file) {
  return static_cast<int>(ask(Call::write, path,
                              {handle_in(file), (file->flags & O_APPEND) != 0 ? -1 : offset},
                              {bytes, size})
                              .result);
}

int read_link(const char* path, char* into, std::size_t size) {
  const Reply reply = ask(Call::read_link, path);
  into[reply.data.copy(into, size - 1)] = '\0';
  return status_of(reply);
}

int get_space(const char*, struct statvfs* space) {
  const Reply reply = ask(Call::space, top.data());
  const auto [unit, all, unused, available] = plain_in<Numbers>(reply);
  set(space->f_bsize, unit);
  set(space->f_blocks, all);
  set(space->f_bfree, unused);
  set(space->f_bavail, available);
  space->f_namemax = NAME_MAX;
  return status_of(reply);
}

void* begin(fuse_conn_info* connection, fuse_config* config) {
  connection->max_write = most_call_bytes;
  connection->want &= ~static_cast<unsigned>(FUSE_CAP_READDIRPLUS | FUSE_CAP_HANDLE_KILLPRIV);
  // What one host has written, the next reads.
  config->attr_timeout = config->entry_timeout = 0;
  config->use_ino = 1;
#if FUSE_VERSION >= FUSE_MAKE_VERSION(3, 17)
  // Without this, fuse_interrupted() is never true, and a program that waits cannot be killed.
  config->intr = 1;
  config->intr_signal = SIGURG;
#endif
  std::fputs("ready\n", stderr);
  return ::fuse_get_context()->private_data;
}

fuse_operations operations() {
  using Path = const char*;
  using File = fuse_file_info*;
  fuse_operations all{};
  all.init = begin;
  all.getattr = get_attributes;
  all.readdir = list_folder;
  all.read = read_file;
  all.write = write_file;
  all.readlink = read_link;
  all.statfs = get_space;
  all.open = [](Path path, File file) { return open_with(path, 0, 0, file); };
  all.create = [](Path path, mode_t mode, File file) {
    return open_with(path, creates, mode, file);
  };
  all.fsync = all.fsyncdir = [](Path path, int, File file) {
    return change(Call::sync, path, {handle_in(file)});
  };
  all.truncate = [](Path path, off_t size, File file) {
    return change(Call::truncate, path, {handle_in(file), size});
  };
  all.mkdir = [](Path path, mode_t mode) { return change(Call::make_folder, path, {mode}); };
  all.unlink = [](Path path) { return change(Call::remove, path); };
  all.rmdir = [](Path path) { return change(Call::remove_folder, path); };
  all.symlink = [](Path to, Path path) { return change(Call::symlink, path, {}, to); };
  all.link = [](Path path, Path other) { return change(Call::link, path, {}, at_server(other)); };
  all.rename = [](Path path, Path other, unsigned flags) {
    return change(Call::rename, path, {flags}, at_server(other));
  };
  all.chmod = [](Path path, mode_t mode, File) { return change(Call::set_mode, path, {mode}); };
  all.chown = [](Path path, uid_t user, gid_t group, File) {
    return change(Call::set_owner, path, {user, group});
  };
  all.utimens = [](Path path, const timespec* times, File) {
    return change(Call::set_times, path,
                  {times[0].tv_sec, times[0].tv_nsec, times[1].tv_sec, times[1].tv_nsec});
  };
  // Without these the kernel would grant the same lock on each host.
  all.lock = [](Path, File, int, struct flock*) { return -ENOLCK; };
  all.flock = [](Path, File, int) { return -ENOLCK; };
  return all;
}

[[noreturn]] void answer_kernel(int device, Client& client) {
  checked(::setgid(nobody), "setgid");
  checked(::setuid(nobody), "setuid");
  const Patience waits = [began = uptime()] { return uptime() - began <= longest_first_wait; };
  if (client.call(CallHead(), "", "", waits).result < 0)
    throw std::runtime_error("their home host does not answer");
  // One thread must be free to hear of signals while all others wait.
  std::string words[] = {"dockherd-files", "-f", "-omax_threads=1024,max_idle_threads=8",
                         "/dev/fd/" + std::to_string(device)};
  char* arguments[] = {words[0].data(), words[1].data(), words[2].data(), words[3].data()};
  const fuse_operations all = operations();
  ::_exit(fuse_main(std::size(arguments), arguments, &all, &client));
}

}  // namespace

void mount_files(const std::string& folder, Client& client) {
  const std::string point = folder + "/mount";
  checked(::chmod(folder.c_str(), 0700), folder);  // Not for the host's users.
  ::umount2(point.c_str(), MNT_DETACH);
  ::mkdir(point.c_str(), 0700);
  sigset_t endings;
  ::sigemptyset(&endings);
  for (const int each : {SIGTERM, SIGCHLD}) ::sigaddset(&endings, each);
  ::sigprocmask(SIG_BLOCK, &endings, nullptr);
  const int device = checked(::open("/dev/fuse", O_RDWR), "/dev/fuse");
  const std::string options =
      "fd=" + std::to_string(device) +
      ",rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions";
  checked(
      ::mount("dockherd", point.c_str(), "fuse.dockherd", MS_NOSUID | MS_NODEV, options.c_str()),
      "mount");
  // Only this process keeps the right to mount, and it hears nothing from outside.
  if (checked(::fork(), "fork") == 0) answer_kernel(device, client);
  ::close(device);
  while (::sigwaitinfo(&endings, nullptr) < 0) continue;
  ::umount2(point.c_str(), MNT_DETACH);
  ::rmdir(point.c_str());
}

}  // namespace dockherd::shared_fs
