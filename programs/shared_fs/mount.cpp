#include "programs/shared_fs/mount.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/sysmacros.h>
#include <csignal>
#include <fstream>
#include <stdexcept>
#include <thread>
#include "programs/shared_fs/file_system.hpp"
#include "programs/shared_fs/mounted_files.hpp"

namespace dockherd::shared_fs {

namespace {

constexpr std::chrono::seconds longest_first_wait{5};
constexpr uid_t nobody = 65'534;
/// One thread must be free to hear of signals while all others wait.
constexpr unsigned most_threads = 1'024, most_idle_threads = 16;
constexpr int read_ahead_kib = 4'096;

[[noreturn]] void answer_kernel(int device, Client& client) {
  checked(::setgid(nobody), "setgid");
  checked(::setuid(nobody), "setuid");
  const Patience waits = [deadline = std::chrono::steady_clock::now() + longest_first_wait] {
    return std::chrono::steady_clock::now() <= deadline;
  };
  if (client.call({Call::space, {}, 0, 0, 0, 0}, "/", "", waits).result < 0)
    throw std::runtime_error("their home host does not answer");
  MountedFiles files(client);
  std::string name = "dockherd-files";
  std::array<char*, 1> words{name.data()};
  fuse_args arguments{words.size(), words.data(), 0};
  const fuse_lowlevel_ops all = operations();
  files.session = ::fuse_session_new(&arguments, &all, sizeof all, &files);
  if (files.session == nullptr ||
      ::fuse_session_mount(files.session, ("/dev/fd/" + std::to_string(device)).c_str()) != 0)
    throw std::runtime_error("FUSE does not start");
  std::thread(&ServerWatch::run, &files.watch).detach();
  fuse_loop_config* const threads = ::fuse_loop_cfg_create();
  ::fuse_loop_cfg_set_max_threads(threads, most_threads);
  ::fuse_loop_cfg_set_idle_threads(threads, most_idle_threads);
  ::_exit(::fuse_session_loop_mt(files.session, threads) == 0 ? EXIT_SUCCESS : EXIT_FAILURE);
}

/// FUSE itself cannot ask for more than 128 KiB, with which a reader waits for each round trip. The
/// container's /sys is read-only. Without this the files are only slower.
void raise_read_ahead(const std::string& point) {
  struct stat status{};
  if (::stat(point.c_str(), &status) < 0) return;  // It returns when the mount has been set up.
  const std::string setting = "/sys/class/bdi/" + std::to_string(major(status.st_dev)) + ":" +
                              std::to_string(minor(status.st_dev)) + "/read_ahead_kb";
  constexpr unsigned long remount = MS_REMOUNT | MS_NOSUID | MS_NODEV | MS_NOEXEC;
  // Without MS_BIND, as the file system of the container's network namespace is read-only, too.
  const bool is_opened = ::access(setting.c_str(), W_OK) < 0 &&
                         ::mount(nullptr, "/sys", nullptr, remount, nullptr) == 0;
  std::ofstream(setting) << read_ahead_kib;
  if (is_opened) ::mount(nullptr, "/sys", nullptr, remount | MS_BIND | MS_RDONLY, nullptr);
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
  struct sigaction only_at_its_end{};
  only_at_its_end.sa_flags = SA_NOCLDSTOP;
  ::sigaction(SIGCHLD, &only_at_its_end, nullptr);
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
  raise_read_ahead(point);
  while (::sigwaitinfo(&endings, nullptr) < 0) continue;
  ::umount2(point.c_str(), MNT_DETACH);
  ::rmdir(point.c_str());
}

}  // namespace dockherd::shared_fs
