#include "cli/herd/platform.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include <climits>
#include <cstdlib>

#ifdef __APPLE__
#include <crt_externs.h>
#include <mach-o/dyld.h>
#endif

namespace dockherd::cli {

#ifdef __APPLE__

// macOS cannot mark a socket as it creates it, but it can close all descriptors in a new process.
constexpr int stream_socket_type = SOCK_STREAM;
const short spawn_flags = POSIX_SPAWN_CLOEXEC_DEFAULT;

OwnedDescriptor accept_client(int listener) {
  OwnedDescriptor client(::accept(listener, nullptr, nullptr));
  if (client.is_open()) ::fcntl(client.get(), F_SETFL, 0);  // It has inherited O_NONBLOCK.
  return client;
}

OwnedDescriptor make_anonymous_file() {
  std::string path = std::filesystem::temp_directory_path() / "dockherd-XXXXXX";
  OwnedDescriptor file(::mkstemp(path.data()));
  if (file.is_open()) ::unlink(path.c_str());
  return file;
}

std::filesystem::path own_executable() {
  std::array<char, PATH_MAX> path{};
  std::uint32_t size = PATH_MAX;
  if (::_NSGetExecutablePath(path.data(), &size) != 0) return {};
  std::error_code unknown;
  return std::filesystem::canonical(path.data(), unknown);
}

char** own_environment() {
  return *::_NSGetEnviron();
}

const char* url_opener() {
  return "open";
}

#else

constexpr int stream_socket_type = SOCK_STREAM | SOCK_CLOEXEC;
const short spawn_flags = 0;

OwnedDescriptor accept_client(int listener) {
  return OwnedDescriptor(::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC));
}

OwnedDescriptor make_anonymous_file() {
  return OwnedDescriptor(::memfd_create("dockherd", MFD_CLOEXEC));
}

std::filesystem::path own_executable() {
  std::error_code unknown;
  return std::filesystem::read_symlink("/proc/self/exe", unknown);
}

char** own_environment() {
  return environ;
}

const char* url_opener() {
  const bool has_desktop =
      std::getenv("DISPLAY") != nullptr || std::getenv("WAYLAND_DISPLAY") != nullptr;
  return has_desktop ? "xdg-open" : nullptr;
}

#endif

OwnedDescriptor make_tcp_socket() {
  return OwnedDescriptor(::socket(AF_INET, stream_socket_type, 0));
}

std::array<OwnedDescriptor, 2> make_socket_pair() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, stream_socket_type, 0, ends.data()) != 0) ends = {-1, -1};
  return {OwnedDescriptor(ends[0]), OwnedDescriptor(ends[1])};
}

}  // namespace dockherd::cli
