#include "programs/shared_fs/file_calls.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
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

std::string attributes_of(const struct stat& is) {
  return bytes_of(Attributes{inode_of(is),
                             is.st_mode,
                             wide(is.st_nlink),
                             is.st_uid,
                             is.st_gid,
                             is.st_size,
                             is.st_blocks,
                             {is.st_atim.tv_sec, is.st_atim.tv_nsec, is.st_mtim.tv_sec,
                              is.st_mtim.tv_nsec, is.st_ctim.tv_sec, is.st_ctim.tv_nsec}});
}

/// Returns 1 for a file that has another name by now.
std::int64_t tell_attributes(const char* path, std::int64_t handle, std::string& reply,
                             std::string& found) {
  struct stat is{};
  const OwnedDescriptor file =
      handle == 0 ? OwnedDescriptor() : open_by_handle(path, handle, O_RDONLY, found);
  if (handle == 0 ? ::lstat(path, &is) < 0 : !file.is_open() || ::fstat(file.get(), &is) < 0)
    return -1;
  reply = attributes_of(is);
  return found == path ? 0 : 1;
}

/// Each entry is its type, its name and a zero. With `before_reading`, which gets each one's path,
/// it has its attributes in place of the type.
std::int64_t tell_entries(const std::string& path, std::string& reply,
                          const std::function<void(const std::string&)>& before_reading = nullptr) {
  DIR* folder = ::opendir(path.c_str());
  if (folder == nullptr) return -1;
  while (const dirent* entry = ::readdir(folder)) {
    struct stat is{};
    if (before_reading) before_reading(path_in(path, entry->d_name));
    if (before_reading && ::fstatat(::dirfd(folder), entry->d_name, &is, AT_SYMLINK_NOFOLLOW) < 0)
      continue;
    reply += before_reading ? attributes_of(is) : std::string(1, static_cast<char>(entry->d_type));
    reply.append(entry->d_name).push_back('\0');
  }
  ::closedir(folder);
  errno = EOVERFLOW;
  return std::ssize(reply) > most_reply_bytes ? -1 : 0;
}

std::int64_t answer_space(std::string& reply) {
  struct statvfs is{};
  if (::statvfs("/", &is) < 0) return -1;
  reply =
      bytes_of(Numbers{wide(is.f_frsize), wide(is.f_blocks), wide(is.f_bfree), wide(is.f_bavail)});
  return 0;
}

/// What was just made becomes the caller's. A group that it has got from its folder stays.
int give_to_caller(int made, const char* path, const CallHead& head) {
  struct stat is{};
  if (made < 0 || ::lstat(path, &is) < 0) return -1;
  return ::lchown(path, head.user, is.st_gid == 0 ? head.group : is.st_gid);
}

std::int64_t answer_open(const char* path, const CallHead& head) {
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
                      std::string& reply, std::string& found) {
  const std::int64_t handle = head.numbers[0], offset = head.numbers[1];
  const OwnedDescriptor file = open_by_handle(
      path, handle, (head.call <= Call::sync ? O_RDONLY : O_WRONLY) | (offset < 0 ? O_APPEND : 0),
      found);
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
                       std::string& reply, std::string& found) {
  const auto [first, second, third, fourth] = head.numbers;
  switch (head.call) {
    case Call::hello:
      return 0;
    case Call::attributes:
      return tell_attributes(path, first, reply, found);
    case Call::list:
      return tell_entries(path, reply);
    case Call::space:
      return answer_space(reply);
    case Call::open:
      return answer_open(path, head);
    case Call::read:
    case Call::write:
    case Call::sync:
    case Call::truncate:
      return use_file(path, head, data, reply, found);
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
    case Call::list_with_attributes:
    case Call::watch:
      break;
  }
  errno = ENOSYS;
  return -1;
}

/// What a change of a name outdates.
void add_name(std::vector<CacheKey>& keys, const std::string& path) {
  keys.insert(keys.end(), {{Notice::Kind::attributes, path},
                           {Notice::Kind::attributes, parent_of(path)},
                           {Notice::Kind::listing, parent_of(path)}});
}

std::vector<CacheKey> outdated_by(const CallHead& head, const std::string& path,
                                  const std::string& data) {
  const Call call = head.call;
  std::vector<CacheKey> keys;
  const bool opens = call == Call::open;
  if (only_reads(call) || (opens && (head.numbers[0] & (creates | empties)) == 0)) return keys;
  const bool changes_name =
      opens ? (head.numbers[0] & creates) != 0 : call >= Call::make_folder && call <= Call::rename;
  keys.emplace_back(Notice::Kind::attributes, path);
  if (changes_name) add_name(keys, path);
  if (call == Call::link || call == Call::rename) add_name(keys, data);
  for (const std::string& each : {path, data}) {
    if (struct stat is{};
        call == Call::rename && ::lstat(each.c_str(), &is) == 0 && S_ISDIR(is.st_mode))
      keys.emplace_back(Notice::Kind::everything, "");
  }
  return keys;
}

}  // namespace

std::int64_t answer_call(Watchers& watchers, std::int64_t mount, const CallHead& head,
                         const std::string& path, const std::string& data, std::string& reply) {
  const auto note_read = [&](Notice::Kind kind, const std::string& read) {
    if (mount != 0) watchers.note_read(mount, {kind, read});
  };
  if (head.call == Call::attributes) note_read(Notice::Kind::attributes, path);
  std::string found = path;
  std::int64_t result = 0;
  if (head.call == Call::list_with_attributes) {
    note_read(Notice::Kind::listing, path);
    result = tell_entries(path, reply, std::bind_front(note_read, Notice::Kind::attributes));
  } else {
    result = carry_out(head, path.c_str(), data, reply, found);
  }
  if (result < 0) return cut_to(reply, -errno);
  // The mount does not know the name that another has given its file.
  if (const auto keys = outdated_by(head, found, data); !keys.empty())
    watchers.outdate(found == path ? mount : 0, keys);
  return result;
}

}  // namespace dockherd::shared_fs
