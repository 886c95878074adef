#include "cli/herd/hijacked_connection.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/streambuf.hpp>
#include <boost/asio/write.hpp>
#include <filesystem>
#include <thread>

#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {
namespace {

using testing::HasSubstr;

/// What a request gets from a server that answers so and closes the connection.
Result<void> open_at_server_that_says(const std::string& answer) {
  const std::string path = "/tmp/dockherd-hijacked-" + std::to_string(::getpid());
  std::filesystem::remove(path);
  boost::asio::io_context context;
  boost::asio::local::stream_protocol::acceptor acceptor(context, path);
  std::thread server([&] {
    boost::system::error_code failure;
    auto client = acceptor.accept(failure);
    boost::asio::streambuf request;
    boost::asio::read_until(client, request, "\r\n\r\n", failure);
    boost::asio::write(client, boost::asio::buffer(answer), failure);
  });
  HerdAddress node;
  node.base_url = "http://localhost";
  node.socket_path = path;
  HijackedConnection connection;
  auto opened = connection.open(HerdTarget(), node, HerdRequest());
  server.join();
  std::filesystem::remove(path);
  return opened;
}

TEST(HijackedConnection, is_taken_over_behind_a_good_answer_only) {
  EXPECT_TRUE(open_at_server_that_says("HTTP/1.1 101 UPGRADED\r\n\r\n$ ").has_value());
  const auto refused = open_at_server_that_says("HTTP/1.1 409 Conflict\r\n\r\n{\"message\":\"x\"}");
  EXPECT_TRUE(refused.has_error());
  const auto other = open_at_server_that_says("SSH-2.0-x\r\n\r\n");
  ASSERT_TRUE(other.has_error());
  EXPECT_THAT(other.error().message, HasSubstr("not HTTP"));
}

}  // namespace
}  // namespace dockherd::cli
