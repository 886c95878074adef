// The client's system calls that differ between Linux and macOS.
#pragma once

#include <array>
#include <filesystem>

#include "base/owned_descriptor.hpp"

namespace dockherd::cli {

// Programs that are started with `spawn_flags` inherit none of the descriptors made here.
extern const short spawn_flags;

OwnedDescriptor make_tcp_socket();
OwnedDescriptor accept_client(int listener);
/// On failure neither end is open, and errno says why.
std::array<OwnedDescriptor, 2> make_socket_pair();
/// A file without a name. On Linux it never reaches a disk.
OwnedDescriptor make_anonymous_file();

/// Empty if it is unknown.
std::filesystem::path own_executable();
char** own_environment();
/// The program that opens a URL in the user's browser; null without a desktop.
const char* url_opener();

}  // namespace dockherd::cli
