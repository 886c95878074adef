#include "programs/shared_fs/server.hpp"

#include <netinet/in.h>
#include <sys/resource.h>
#include <cstdio>
#include <filesystem>
#include <thread>
#include "base/owned_descriptor.hpp"
#include "programs/shared_fs/file_calls.hpp"

namespace dockherd::shared_fs {

namespace {

constexpr std::chrono::seconds longest_wait_for_secret{10};

void answer_calls(const OwnedDescriptor& connection, const std::string& secret,
                  Watchers& watchers) {
  const int socket = connection.get();
  bool is_known = false;
  const auto deadline = Watchers::Clock::now() + longest_wait_for_secret;
  const Patience waits = [&] { return is_known || Watchers::Clock::now() < deadline; };
  tune(socket);
  std::int64_t mount = 0;
  std::string path, data;
  for (CallHead head{}; receive_all(socket, &head, sizeof head, waits); is_known = true) {
    const std::int64_t most_data = is_known ? most_call_bytes : most_path_bytes;
    if (head.path_bytes > most_path_bytes || head.data_bytes > most_data) return;
    path.resize(static_cast<std::size_t>(std::max<std::int64_t>(head.path_bytes, 0)));
    data.resize(static_cast<std::size_t>(std::max<std::int64_t>(head.data_bytes, 0)));
    if (!receive_all(socket, path.data(), path.size(), waits) ||
        !receive_all(socket, data.data(), data.size(), waits))
      return;
    if (!is_known && data != secret) return;
    if (head.call == Call::hello) mount = head.numbers[0];
    std::string reply;
    const bool watches = head.call == Call::watch && mount != 0;
    const std::int64_t result = watches ? 0 : answer_call(watchers, mount, head, path, data, reply);
    if (!send_all(socket, bytes_of(ReplyHead{result, std::ssize(reply)}), waits, !reply.empty()) ||
        !send_all(socket, reply, waits))
      return;
    if (watches) return watchers.serve(socket, mount);
  }
}

}  // namespace

void serve(const std::string& folder, const std::string& secret) {
  checked(::chroot(folder.c_str()), folder);
  checked(::chdir("/"), folder);
  const bool is_new = std::filesystem::is_empty("/");
  Watchers watchers(Watchers::Clock::now() + (is_new ? std::chrono::milliseconds() : lease_length));
  const int listener = checked(::socket(AF_INET, SOCK_STREAM, 0), "socket");
  const int yes = 1;
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const sockaddr_in any{AF_INET, htons(port), {}, {}};
  checked(::bind(listener, reinterpret_cast<const sockaddr*>(&any), sizeof any), "bind");
  checked(::listen(listener, SOMAXCONN), "listen");
  // All connections are of one process, and each has a file open, too.
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  std::fputs("ready\n", stderr);
  for (;;) {
    OwnedDescriptor client(::accept(listener, nullptr, nullptr));
    try {
      if (client.is_open())
        std::thread(answer_calls, std::move(client), std::cref(secret), std::ref(watchers))
            .detach();
    } catch (const std::system_error&) {
      continue;  // There are too many. The mount tries again.
    }
  }
}

}  // namespace dockherd::shared_fs
