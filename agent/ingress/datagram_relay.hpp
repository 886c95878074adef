// Passes datagrams on to containers of other hosts, and their answers back. For TCP there is
// HAProxy.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/ingress/ingress_plan.hpp"
#include "base/clock.hpp"
#include "base/inherited_sockets.hpp"
#include "base/task_group.hpp"

namespace dockherd::agent {

class DatagramRelay {
 public:
  /// Each published port takes a local one, from `first_port` on, so that a firewall can be opened
  /// for them.
  DatagramRelay(TaskGroup& tasks, Clock& clock, std::uint16_t first_port)
      : tasks_(tasks), clock_(clock), first_port_(first_port) {}

  /// Takes over the local sockets of what serve() has returned, before this program replaced
  /// itself.
  void resume(const std::map<std::uint16_t, std::uint16_t>& local, InheritedSockets& sockets);

  /// Serves the UDP ports among these, and no others. Returns the local port for each, where what
  /// comes for it has to be sent. The containers in `kept` keep their clients in any case.
  std::map<std::uint16_t, std::uint16_t> serve(
      const std::map<IngressPort, std::vector<IngressTarget>>& ports,
      const std::set<std::string>& kept = {});

 private:
  using Socket = asio::ip::udp::socket;
  using Endpoint = asio::ip::udp::endpoint;

  struct Client {
    Client(Socket to, IngressTarget its_target)
        : socket(std::move(to)), target(std::move(its_target)) {}

    Socket socket;  ///< Connected to its container.
    IngressTarget target;
    TimePoint last_used{};
  };
  struct Port {
    explicit Port(Socket from) : socket(std::move(from)) {}

    Socket socket;
    std::vector<IngressTarget> targets;
    std::map<Endpoint, std::shared_ptr<Client>> clients;
    std::size_t next = 0;  ///< Whose turn it is.
  };

  std::shared_ptr<Port> open();
  std::shared_ptr<Port> begin_to_take(Socket socket);
  static void drop_idlest(Port& port);
  std::shared_ptr<Client> client_of(const std::shared_ptr<Port>& port, const Endpoint& from);
  asio::awaitable<void> take(std::shared_ptr<Port> port);
  asio::awaitable<void> answer(std::shared_ptr<Port> port, std::shared_ptr<Client> client,
                               Endpoint to);

  TaskGroup& tasks_;
  Clock& clock_;
  std::uint16_t first_port_;
  std::map<std::uint16_t, std::shared_ptr<Port>> ports_;
  std::string datagram_ = std::string(65'536, '\0');
};

}  // namespace dockherd::agent
