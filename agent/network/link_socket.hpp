// Asks dockherd-net on its Unix socket.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/generic/seq_packet_protocol.hpp>
#include <string>

#include "agent/network/link_port.hpp"
#include "base/clock.hpp"
#include "docker_client/slots.hpp"

namespace dockherd::agent {

/// Connects when it is asked. Requests go one after the other.
class LinkSocket final : public LinkPort {
 public:
  LinkSocket(boost::asio::any_io_executor executor, Clock& clock, std::string path)
      : clock_(clock),
        path_(std::move(path)),
        socket_(executor),
        turn_(executor, 1, most_waiting) {}

  boost::asio::awaitable<Result<LinkAnswer>> ask(net::NetRequest request) override;

 private:
  static constexpr std::size_t most_waiting = 1'024;

  Result<void> connect();
  boost::asio::awaitable<Result<LinkAnswer>> exchange(std::string request);
  Result<LinkAnswer> receive();

  Clock& clock_;
  std::string path_;
  boost::asio::generic::seq_packet_protocol::socket socket_;
  docker_client::Slots turn_;
};

}  // namespace dockherd::agent
