#include "agent/network/dns_stream.hpp"

#include <array>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

namespace dockherd::agent {

asio::awaitable<std::string> read_dns_message(asio::ip::tcp::socket& socket) {
  boost::system::error_code failure;
  std::array<unsigned char, 2> size{};
  co_await asio::async_read(socket, asio::buffer(size),
                            asio::redirect_error(asio::use_awaitable, failure));
  if (failure) co_return std::string();
  std::string message(static_cast<std::size_t>(size[0]) << 8 | size[1], '\0');
  co_await asio::async_read(socket, asio::buffer(message),
                            asio::redirect_error(asio::use_awaitable, failure));
  if (failure) message.clear();
  co_return message;
}

asio::awaitable<void> write_dns_message(asio::ip::tcp::socket& socket, std::string message) {
  const std::string length{static_cast<char>(message.size() >> 8),
                           static_cast<char>(message.size() & 0xff)};
  message.insert(0, length);
  boost::system::error_code ignored;
  co_await asio::async_write(socket, asio::buffer(message),
                             asio::redirect_error(asio::use_awaitable, ignored));
}

}  // namespace dockherd::agent
