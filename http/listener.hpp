// A bound and listening socket. Must not know who accepts from it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <string>

#include "base/error.hpp"
#include "base/owned_descriptor.hpp"

namespace dockherd::http {

namespace asio = boost::asio;

using Listener = asio::basic_socket_acceptor<asio::generic::stream_protocol>;

/// A Unix socket for its owner and its group. It replaces one that nobody listens at.
Result<Listener> open_unix_listener(const asio::any_io_executor& executor, const std::string& path);
/// Takes over a Unix socket that listens already.
Listener adopt_unix_listener(const asio::any_io_executor& executor, OwnedDescriptor socket);

/// Takes what parse_listen_address() takes; with port 0 the system chooses one. Fails with
/// bad_config and a sentence that names the address.
Result<asio::ip::tcp::acceptor> open_listener(const asio::any_io_executor& executor,
                                              const std::string& address);

}  // namespace dockherd::http
