#include "http/listener.hpp"

#include <sys/stat.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <filesystem>

#include <boost/asio/error.hpp>

#include "http/listen_address.hpp"

namespace dockherd::http {

namespace {

std::string explain(const boost::system::error_code& failure) {
  if (failure == asio::error::address_in_use) return "another program listens there already";
  if (failure == asio::error::access_denied)
    return "ports below 1024 need root or CAP_NET_BIND_SERVICE";
  if (failure == boost::system::errc::address_not_available) {
    return "this host does not have that address";
  }
  return failure.message();
}

}  // namespace

Result<asio::ip::tcp::acceptor> open_listener(const asio::any_io_executor& executor,
                                              const std::string& address) {
  const auto endpoint = parse_listen_address(address);
  if (!endpoint) return endpoint.error();
  asio::ip::tcp::acceptor acceptor(executor);
  boost::system::error_code failure;
  acceptor.open(endpoint->protocol(), failure);
  if (!failure) acceptor.set_option(asio::socket_base::reuse_address(true), failure);
  if (!failure) acceptor.bind(*endpoint, failure);
  if (!failure) acceptor.listen(asio::socket_base::max_listen_connections, failure);
  if (!failure) return acceptor;
  return Error(errc::bad_config, "cannot listen on " + address + " for HTTP: " + explain(failure));
}

Result<Listener> open_unix_listener(const asio::any_io_executor& executor,
                                    const std::string& path) {
  using Local = asio::local::stream_protocol;
  const auto failed = [&path](const std::string& why) {
    return Error(errc::bad_config, "cannot listen on " + path + ": " + why);
  };
  if (path.size() >= sizeof(sockaddr_un::sun_path)) return failed("the path is too long");
  boost::system::error_code failure;
  Local::socket(executor).connect(Local::endpoint(path), failure);
  if (!failure) return failed(explain(asio::error::address_in_use));
  if (std::error_code ignored; std::filesystem::is_socket(path, ignored))
    std::filesystem::remove(path, ignored);
  Local::acceptor acceptor(executor, Local());
  const mode_t before = ::umask(0117);
  acceptor.bind(Local::endpoint(path), failure);
  ::umask(before);
  if (!failure) acceptor.listen(asio::socket_base::max_listen_connections, failure);
  if (failure) return failed(failure.message());
  return Listener(std::move(acceptor));
}

Listener adopt_unix_listener(const asio::any_io_executor& executor, OwnedDescriptor socket) {
  return {executor, asio::generic::stream_protocol(AF_UNIX, 0), socket.release()};
}

}  // namespace dockherd::http
