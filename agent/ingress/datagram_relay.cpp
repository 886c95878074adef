#include "agent/ingress/datagram_relay.hpp"

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <boost/asio/ip/v6_only.hpp>
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_datagram_clients = 4'096;
/// As long as the kernel remembers a client of a port that it redirects.
constexpr std::chrono::seconds idle_client{120};

asio::awaitable<bool> readable(asio::ip::udp::socket& socket) {
  boost::system::error_code failure;
  co_await socket.async_wait(asio::socket_base::wait_read,
                             asio::redirect_error(asio::use_awaitable, failure));
  co_return !failure;
}

}  // namespace

std::map<std::uint16_t, std::uint16_t> DatagramRelay::serve(
    const std::map<IngressPort, std::vector<IngressTarget>>& ports,
    const std::set<std::string>& kept) {
  std::erase_if(ports_, [&ports, &kept](const auto& served) {
    const auto wanted = ports.find(IngressPort{served.first, true});
    const bool stays = wanted != ports.end();
    served.second->targets = stays ? wanted->second : std::vector<IngressTarget>();
    boost::system::error_code ignored;
    if (!stays) served.second->socket.close(ignored);
    const auto& targets = served.second->targets;
    for (const auto& [from, client] : served.second->clients) {
      const bool is_there = std::ranges::contains(targets, client->target);
      if (!is_there && !(stays && kept.contains(client->target.container)))
        client->socket.close(ignored);
    }
    return !stays;
  });
  std::map<std::uint16_t, std::uint16_t> local;
  for (const auto& [port, targets] : ports) {
    if (!port.is_udp) continue;
    std::shared_ptr<Port>& served = ports_[port.port];
    if (served == nullptr) served = open();
    if (served == nullptr) {
      ports_.erase(port.port);
      continue;
    }
    served->targets = targets;
    boost::system::error_code failure;
    local.emplace(port.port, served->socket.local_endpoint(failure).port());
  }
  return local;
}

std::shared_ptr<DatagramRelay::Port> DatagramRelay::open() {
  boost::system::error_code failure;
  Socket socket(tasks_.executor());
  auto protocol = asio::ip::udp::v6();
  socket.open(protocol, failure);
  if (!failure) socket.set_option(asio::ip::v6_only(false), failure);
  if (!socket.is_open()) socket.open(protocol = asio::ip::udp::v4(), failure);
  if (failure) return nullptr;
  for (unsigned port = first_port_; port <= 65'535; ++port) {
    socket.bind(Endpoint(protocol, static_cast<std::uint16_t>(port)), failure);
    if (!failure) return begin_to_take(std::move(socket));
  }
  return nullptr;
}

void DatagramRelay::resume(const std::map<std::uint16_t, std::uint16_t>& local,
                           InheritedSockets& sockets) {
  for (const auto& [published, port] : local) {
    for (const auto protocol : {asio::ip::udp::v6(), asio::ip::udp::v4()}) {
      OwnedDescriptor socket =
          sockets.take(SOCK_DGRAM, Endpoint(protocol, port).address().to_string(), port);
      if (socket.is_open())
        ports_[published] = begin_to_take(Socket(tasks_.executor(), protocol, socket.release()));
    }
  }
}

std::shared_ptr<DatagramRelay::Port> DatagramRelay::begin_to_take(Socket socket) {
  boost::system::error_code ignored;
  socket.non_blocking(true, ignored);
  auto port = std::make_shared<Port>(std::move(socket));
  tasks_.spawn("datagrams", take(port));
  return port;
}

/// Resolvers ask each question from a new port, so most clients never come back. A quarter goes at
/// a time, as finding them takes a look at all.
void DatagramRelay::drop_idlest(Port& port) {
  std::vector<std::pair<TimePoint, Endpoint>> by_use;
  by_use.reserve(port.clients.size());
  for (const auto& [from, client] : port.clients) by_use.emplace_back(client->last_used, from);
  const auto end = by_use.begin() + std::ssize(by_use) / 4;
  std::nth_element(by_use.begin(), end, by_use.end());
  for (auto each = by_use.begin(); each != end; ++each) {
    boost::system::error_code ignored;
    port.clients.extract(each->second).mapped()->socket.close(ignored);
  }
}

/// A client stays with its container, as long as that is served.
std::shared_ptr<DatagramRelay::Client> DatagramRelay::client_of(const std::shared_ptr<Port>& port,
                                                                const Endpoint& from) {
  const auto known = port->clients.find(from);
  if (known != port->clients.end()) return known->second;
  if (port->targets.empty()) return nullptr;
  if (port->clients.size() >= most_datagram_clients) drop_idlest(*port);
  const IngressTarget& target = port->targets[port->next++ % port->targets.size()];
  boost::system::error_code failure;
  const auto address = asio::ip::make_address(target.address, failure);
  Socket socket(tasks_.executor());
  if (!failure) socket.open(asio::ip::udp::v4(), failure);
  if (!failure) socket.non_blocking(true, failure);
  if (!failure) socket.connect(Endpoint(address, target.port), failure);
  if (failure) return nullptr;
  auto client = std::make_shared<Client>(std::move(socket), target);
  port->clients.emplace(from, client);
  tasks_.spawn("answers to datagrams", answer(port, client, from));
  return client;
}

asio::awaitable<void> DatagramRelay::take(std::shared_ptr<Port> port) {
  while (port->socket.is_open()) {
    const bool is_there = co_await readable(port->socket);
    if (!is_there) co_return;
    Endpoint from;
    boost::system::error_code failure;
    const std::size_t size = port->socket.receive_from(asio::buffer(datagram_), from, 0, failure);
    const auto client = failure ? nullptr : client_of(port, from);
    if (client == nullptr) continue;
    client->last_used = clock_.now();
    client->socket.send(asio::buffer(datagram_, size), 0, failure);
  }
}

asio::awaitable<void> DatagramRelay::answer(std::shared_ptr<Port> port,
                                            std::shared_ptr<Client> client, Endpoint to) {
  while (client->socket.is_open()) {
    const TimePoint deadline = client->last_used + idle_client;
    const auto is_there = co_await with_deadline(clock_, readable(client->socket), deadline);
    if (!is_there && clock_.now() < client->last_used + idle_client) continue;
    if (!is_there || !*is_there) break;
    boost::system::error_code failure;
    const std::size_t size = client->socket.receive(asio::buffer(datagram_), 0, failure);
    // A refusal means that the container is gone: the next datagram goes to another.
    if (failure && failure != asio::error::would_block) break;
    if (failure) continue;
    client->last_used = clock_.now();
    port->socket.send_to(asio::buffer(datagram_, size), to, 0, failure);
  }
  const auto known = port->clients.find(to);
  if (known != port->clients.end() && known->second == client) port->clients.erase(known);
}

}  // namespace dockherd::agent
