// New connections to upstreams: by a unix socket or TCP, plain or by TLS as the upstream wants it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/socket_file.hpp"
#include "http/connection.hpp"
#include "trust/ssl_context.hpp"

namespace dockherd::http {

/// The TLS contexts for upstreams. An upstream without one is called in plain HTTP.
struct UpstreamTls {
  /// For other agents: the first of these that the agent accepts is used (trust/herd_tls). If there
  /// are any, other agents are never called in plain HTTP.
  std::vector<trust::SslContext> agents;
  trust::SslContext daemon;  ///< For a daemon on TCP (trust/certificate_tls).
};

/// Opens one connection, and knows which of the herd's keys each agent took.
/// Owner: the upstream pool.
class UpstreamDialer {
 public:
  UpstreamDialer(asio::any_io_executor executor, const Clock& clock, UpstreamTls tls);

  /// Fails with not_sent. Has no deadline: waits until it is cancelled.
  asio::awaitable<Result<std::shared_ptr<Connection>>> dial(std::string address);

  /// A unix socket of this host: "unix:///PATH".
  static bool is_local(const std::string& address);
  /// The socket file that is there now; nothing for other addresses.
  static std::optional<SocketFile> socket_of(const std::string& address);
  /// A daemon, here or elsewhere, and not another agent: "unix:///PATH" or "tcp://HOST:PORT".
  static bool is_daemon(const std::string& address);

 private:
  asio::awaitable<Result<std::shared_ptr<Connection>>> dial_plain(std::string address);
  asio::awaitable<Result<std::shared_ptr<Connection>>> dial_daemon(std::string address);
  asio::awaitable<Result<std::shared_ptr<Connection>>> dial_agent(std::string address);
  asio::awaitable<Result<Connection::Socket>> open(std::string address);
  asio::awaitable<Result<Connection::Socket>> open_local(std::string address);

  asio::any_io_executor executor_;
  const Clock& clock_;
  UpstreamTls tls_;
  std::map<std::string, std::size_t>
      taken_;  // Address -> the key that it accepted; if missing, the first.
};

}  // namespace dockherd::http
