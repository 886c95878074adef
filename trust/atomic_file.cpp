#include "trust/atomic_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace dockherd::trust {

namespace {

bool write_whole(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  return ::fsync(descriptor) == 0;
}

}  // namespace

OpenFile::OpenFile(const std::string& path, int flags, mode_t mode)
    : descriptor_(::open(path.c_str(), flags | O_CLOEXEC, mode)) {}

OpenFile::~OpenFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

bool replace_file(const std::filesystem::path& file, std::string_view text) {
  struct stat before{};
  const bool is_new = ::stat(file.c_str(), &before) != 0;
  const mode_t mode = is_new ? S_IRUSR | S_IWUSR : before.st_mode & 0777;
  const std::string next = file.string() + ".new";
  ::unlink(next.c_str());  // What an earlier attempt has left.
  {
    const OpenFile opened(next, O_WRONLY | O_CREAT | O_EXCL, S_IRUSR | S_IWUSR);
    const bool written =
        opened.get() >= 0 && ::fchmod(opened.get(), mode) == 0 && write_whole(opened.get(), text);
    if (!written) return false;
    // Keeps the owner when root replaces a file of the agent's own user.
    if (!is_new && ::fchown(opened.get(), before.st_uid, before.st_gid) != 0) errno = 0;
  }
  return ::rename(next.c_str(), file.c_str()) == 0;
}

}  // namespace dockherd::trust
