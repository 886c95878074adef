#include "http/connection_stream.hpp"

#include <cstring>

namespace dockherd::http {

asio::awaitable<ConnectionStream::Moved> ConnectionStream::read(
    std::shared_ptr<Connection> connection, asio::mutable_buffer into) {
  auto& buffer = connection->buffer();
  if (buffer.size() == 0 && into.size() > 0) {
    const auto end = co_await connection->read_some(into.size());
    if (end != Connection::ReadEnd::some) co_return Moved(asio::error::eof, 0);
  }
  const std::size_t size = asio::buffer_copy(into, buffer.data());
  buffer.consume(size);
  co_return Moved(boost::system::error_code(), size);
}

asio::awaitable<ConnectionStream::Moved> ConnectionStream::write(
    std::shared_ptr<Connection> connection, std::array<asio::const_buffer, 2> bytes) {
  const std::string_view first(static_cast<const char*>(bytes[0].data()), bytes[0].size());
  const std::string_view second(static_cast<const char*>(bytes[1].data()), bytes[1].size());
  const bool sent = co_await connection->write(first, second);
  if (!sent) co_return Moved(asio::error::broken_pipe, 0);
  co_return Moved(boost::system::error_code(), first.size() + second.size());
}

}  // namespace dockherd::http
