#include "programs/shared_fs/server.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <csignal>
#include <cstdio>

#include "base/owned_descriptor.hpp"
#include "programs/shared_fs/handles.hpp"
#include "programs/shared_fs/protocol.hpp"

namespace dockherd::shared_fs {

namespace {

// All of these return -1 with errno, as the calls that they make.

template <typename Number>
std::int64_t wide(Number number) {
  return static_cast<std::int64_t>(number);
}

std::int64_t inode_of(const struct stat& status) {
  return wide(status.st_ino) & INT64_MAX;
}

std::int64_t tell_attributes(const char* path, std::int64_t handle, std::string& reply) {
  struct stat is {};
  const OwnedDescriptor file =
      handle == 0 ? OwnedDescriptor() : open_by_handle(path, handle, O_RDONLY);
  if (handle == 0 ? ::lstat(path, &is) < 0 : !file.is_open() || ::fstat(file.get(), &is) < 0)
    return -1;
  reply = bytes_of(Attributes{inode_of(is),
                              is.st_mode,
                              wide(is.st_nlink),
                              is.st_uid,
                              is.st_gid,
                              is.st_size,
                              is.st_blocks,
                              {is.st_atim.tv_sec, is.st_atim.tv_nsec, is.st_mtim.tv_sec,
                               is.st_mtim.tv_nsec, is.st_ctim.tv_sec, is.st_ctim.tv_nsec}});
  return 0;
}

/// Each entry is its type, its name and a zero.
std::int64_t tell_entries(const char* path, std::string& reply) {
  DIR* folder = ::opendir(path);
  if (folder == nullptr) return -1;
  while (const dirent* entry = ::readdir(folder))
    reply.append(1, static_cast<char>(entry->d_type)).append(entry->d_name).push_back('\0');
  ::closedir(folder);
  errno = EOVERFLOW;
  return std::ssize(reply) > most_reply_bytes ? -1 : 0;
}

std::int64_t tell_space(std::string& reply) {
  struct statvfs is {};
  if (::statvfs("/", &is) < 0) return -1;
  reply =
      bytes_of(Numbers{wide(is.f_frsize), wide(is.f_blocks), wide(is.f_bfree), wide(is.f_bavail)});
  return 0;
}

/// What was just made becomes the caller's. A group that it has got from its folder stays.
int give_to_caller(int made, const char* path, const CallHead& head) {
  struct stat is {};
  if (made < 0 || ::lstat(path, &is) < 0) return -1;
  return ::lchown(path, head.user, is.st_gid == 0 ? head.group : is.st_gid);
}

std::int64_t open_file(const char* path, const CallHead& head) {
  const std::int64_t how = head.numbers[0];
  OwnedDescriptor file;
  if ((how & creates) != 0) {
    file = OwnedDescriptor(
        ::open(path, O_CREAT | O_EXCL | O_WRONLY, static_cast<mode_t>(head.numbers[1])));
    if (give_to_caller(file.get(), path, head) < 0 && (errno != EEXIST || (how & only_new) != 0))
      return -1;
  }
  if (!file.is_open())
    file = OwnedDescriptor(
        ::open(path, O_NOFOLLOW | ((how & empties) != 0 ? O_WRONLY | O_TRUNC : O_RDONLY)));
  return file.is_open() ? handle_of(file.get(), (how & for_writing) != 0) : -1;
}

std::int64_t cut_to(std::string& reply, std::int64_t size) {
  reply.resize(static_cast<std::size_t>(std::max<std::int64_t>(size, 0)));
  return size;
}

std::int64_t use_file(const char* path, const CallHead& head, const std::string& data,
                      std::string& reply) {
  const std::int64_t handle = head.numbers[0], offset = head.numbers[1];
  const OwnedDescriptor file = open_by_handle(
      path, handle, (head.call <= Call::sync ? O_RDONLY : O_WRONLY) | (offset < 0 ? O_APPEND : 0));
  if (!file.is_open()) return -1;
  if (head.call == Call::sync) return ::fsync(file.get());
  if (head.call == Call::truncate) return ::ftruncate(file.get(), offset);
  if (head.call == Call::write)
    return offset < 0 ? ::write(file.get(), data.data(), data.size())
                      : ::pwrite(file.get(), data.data(), data.size(), offset);
  cut_to(reply, std::min(head.numbers[2], most_call_bytes));
  return cut_to(reply, ::pread(file.get(), reply.data(), reply.size(), offset));
}

std::int64_t carry_out(const CallHead& head, const char* path, const std::string& data,
                       std::string& reply) {
  const auto [first, second, third, fourth] = head.numbers;
  switch (head.call) {
    case Call::hello:
      return 0;
    case Call::attributes:
      return tell_attributes(path, first, reply);
    case Call::list:
      return tell_entries(path, reply);
    case Call::space:
      return tell_space(reply);
    case Call::open:
      return open_file(path, head);
    case Call::read:
    case Call::write:
    case Call::sync:
    case Call::truncate:
      return use_file(path, head, data, reply);
    case Call::read_link:
      cut_to(reply, most_path_bytes);
      return cut_to(reply, ::readlink(path, reply.data(), reply.size()));
    case Call::make_folder:
      return give_to_caller(::mkdir(path, static_cast<mode_t>(first)), path, head);
    case Call::symlink:
      return give_to_caller(::symlink(data.c_str(), path), path, head);
    case Call::remove:
      return ::unlink(path);
    case Call::remove_folder:
      return ::rmdir(path);
    case Call::link:
      return ::link(path, data.c_str());
    case Call::rename:
      return ::renameat2(AT_FDCWD, path, AT_FDCWD, data.c_str(), static_cast<unsigned>(first));
    case Call::set_mode:
      return ::chmod(path, static_cast<mode_t>(first));
    case Call::set_owner:
      return ::lchown(path, static_cast<uid_t>(first), static_cast<gid_t>(second));
    case Call::set_times: {
      const timespec times[] = {{static_cast<time_t>(first), static_cast<long>(second)},
                                {static_cast<time_t>(third), static_cast<long>(fourth)}};
      return ::utimensat(AT_FDCWD, path, times, AT_SYMLINK_NOFOLLOW);
    }
  }
  errno = ENOSYS;
  return -1;
}

void answer_calls(int socket, const std::string& secret) {
  const Patience for_ever = [] { return true; };
  tune(socket);
  ::alarm(10);  // For the secret.
  CallHead head{};
  for (bool is_known = false; receive_all(socket, &head, sizeof head, for_ever); is_known = true) {
    const std::int64_t most_data = is_known ? most_call_bytes : most_path_bytes;
    if (head.path_bytes > most_path_bytes || head.data_bytes > most_data) return;
    std::string path, data, reply;
    cut_to(path, head.path_bytes);
    cut_to(data, head.data_bytes);
    if (!receive_all(socket, path.data(), path.size(), for_ever) ||
        !receive_all(socket, data.data(), data.size(), for_ever))
      return;
    if (!is_known && data != secret) return;
    if (!is_known) ::alarm(0);
    std::int64_t result = carry_out(head, path.c_str(), data, reply);
    if (result < 0) result = cut_to(reply, -errno);
    if (!send_all(socket, bytes_of(ReplyHead{result, std::ssize(reply)}) + reply, for_ever)) return;
  }
}

}  // namespace

void serve(const std::string& folder, const std::string& secret) {
  checked(::chroot(folder.c_str()), folder);
  checked(::chdir("/"), folder);
  std::signal(SIGCHLD, SIG_IGN);
  const int listener = checked(::socket(AF_INET, SOCK_STREAM, 0), "socket");
  const sockaddr_in any{AF_INET, htons(port), {}, {}};
  checked(::bind(listener, reinterpret_cast<const sockaddr*>(&any), sizeof any), "bind");
  checked(::listen(listener, SOMAXCONN), "listen");
  std::fputs("ready\n", stderr);
  for (;;) {
    const OwnedDescriptor client(::accept(listener, nullptr, nullptr));
    if (!client.is_open() || ::fork() != 0) continue;
    answer_calls(client.get(), secret);
    ::_exit(0);
  }
}

}  // namespace dockherd::shared_fs
