// Lets a program on this machine use the command line's connection to the herd. That program never
// sees the token, and cannot send it without TLS or ssh.
#pragma once

#include <atomic>
#include <mutex>
#include <thread>

#include "base/owned_descriptor.hpp"
#include "cli/herd/hijacked_connection.hpp"
#include "cli/herd/request_rewriter.hpp"

namespace dockherd::cli {

/// Listens on 127.0.0.1. A `port` of 0 is replaced by the one that the system has chosen.
Result<OwnedDescriptor> listen_on_loopback(std::uint16_t& port);

/// Serves each connection on a thread of its own, until it is destroyed.
class LocalRelay {
 public:
  /// Opens a connection through that host. It is called from several threads.
  using Opener = std::function<Result<void>(HijackedConnection&, const HerdAddress&)>;
  /// Is called for each connection, by one thread at a time.
  using OpenerFactory = std::function<Opener()>;

  /// Relays HTTP. With `make_opener` it relays bytes unchanged. The host and the token in `rules`
  /// are taken from `herd`.
  LocalRelay(const HerdClient& herd, OwnedDescriptor listener, RewriteRules rules = {},
             OpenerFactory make_opener = nullptr);
  ~LocalRelay();
  LocalRelay(const LocalRelay&) = delete;
  LocalRelay& operator=(const LocalRelay&) = delete;

 private:
  void accept_clients();
  void serve(OwnedDescriptor client);
  void pass_on(int client, RequestRewriter& rewriter, HijackedConnection& herd, std::string unsent);
  std::unique_ptr<HijackedConnection> connect();

  const HerdTarget target_;
  RewriteRules rules_;
  OpenerFactory make_opener_;
  OwnedDescriptor listener_;
  OwnedDescriptor stopped_, stopper_;  // Closing the second wakes all that poll the first.
  std::mutex connecting_;              // ssh may ask for a password.
  std::atomic<std::size_t> current_;   // The address that answered last.
  std::thread acceptor_;
};

}  // namespace dockherd::cli
