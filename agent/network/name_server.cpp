#include "agent/network/name_server.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "agent/network/dns_stream.hpp"
#include "base/counted.hpp"
#include "base/with_deadline.hpp"
#include "engine_api/networks/address_ranges.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_asking_outside = 256;
/// A container may ask before the agent has heard of its start.
constexpr std::chrono::seconds start_is_heard_in{1};
constexpr std::chrono::milliseconds start_look{10};
constexpr std::size_t most_connections = 64;
constexpr std::chrono::seconds longest_connection{5};
constexpr std::chrono::milliseconds after_failure{100};

bool is_within(const std::string& subnet, const std::string& address) {
  const auto whole = engine_api::parse_subnet(subnet);
  const auto one = engine_api::parse_subnet(address + "/32");
  return whole && one && engine_api::overlap(*whole, *one);
}

}  // namespace

DnsAnswer answer_for(const NetworkDirectory& directory, const DnsQuestion& question,
                     std::uint32_t vni, const std::string& asker) {
  DnsAnswer answer;
  if (question.type == static_cast<std::uint16_t>(DnsType::ptr)) {
    answer.pointer = directory.name_at(address_in_name(question.name), vni, asker);
    answer.is_refused = answer.pointer.empty();
    return answer;
  }
  const std::vector<Endpoint> found = directory.named(question.name, vni, asker);
  // A known name without an address of that type gets an empty answer: for a refusal or an error
  // some clients would give up on the name.
  answer.is_refused = found.empty();
  const bool wants_ipv4 = question.type == static_cast<std::uint16_t>(DnsType::a);
  const bool wants_ipv6 = question.type == static_cast<std::uint16_t>(DnsType::aaaa);
  for (const Endpoint& endpoint : found) {
    if (wants_ipv4) answer.addresses.push_back(endpoint.address);
    if (wants_ipv6 && !endpoint.address6.empty()) answer.addresses.push_back(endpoint.address6);
  }
  return answer;
}

asio::awaitable<void> NameServer::serve(LinkPort& port, std::vector<OwnNetwork> networks) {
  std::erase_if(served_, [&networks](const auto& served) {
    const bool stays = std::any_of(networks.begin(), networks.end(), [&](const OwnNetwork& each) {
      return each == served.second->network;
    });
    if (!stays) {
      boost::system::error_code ignored;
      served.second->udp.close(ignored);
      served.second->tcp.close(ignored);
    }
    return !stays;
  });
  for (OwnNetwork& network : networks) {
    if (!serves(network)) co_await open(port, std::move(network));
  }
}

asio::awaitable<bool> NameServer::open(LinkPort& port, OwnNetwork network) {
  boost::system::error_code failure;
  const IpAddress address = asio::ip::make_address(network.gateway, failure);
  auto served = std::make_shared<Served>(herd_.tasks.executor(), network);
  for (const bool is_tcp : {false, true}) {
    const auto socket = co_await port.ask(NetRequest(BindNames{is_tcp, address}));
    const int descriptor = socket ? socket->descriptor : -1;
    if (descriptor < 0) {
      herd_.log->warn("names of other hosts are not served network={} error={}",
                      loggable(network.name),
                      loggable(socket ? "no socket came" : socket.error().message, 256));
      co_return false;
    }
    if (is_tcp) {
      served->tcp.assign(asio::ip::tcp::v4(), descriptor, failure);
    } else {
      served->udp.assign(asio::ip::udp::v4(), descriptor, failure);
    }
    if (failure) {
      ::close(descriptor);
      co_return false;
    }
  }
  served_.insert_or_assign(network.gateway, served);
  herd_.tasks.spawn("names", answer_datagrams(served));
  herd_.tasks.spawn("names by TCP", accept_connections(served));
  co_return true;
}

NameServer::Reply NameServer::answer(const Served& served, std::string_view message,
                                     const std::string& asker, std::size_t longest) {
  const auto question = decode_question(message);
  if (!question) return {};
  DnsAnswer found;
  // Containers of other networks reach this address, too. They are told nothing.
  const bool is_member = is_within(served.network.subnet, asker);
  found.is_refused = true;
  if (is_member) found = answer_for(directory_, *question, served.network.vni, asker);
  std::shuffle(found.addresses.begin(), found.addresses.end(), herd_.random);
  return {encode_dns_answer(*question, found, longest),
          is_member && found.is_refused && outside_.need_the_agent()};
}

/// Empty when there is no answer, or the container has other servers to ask.
asio::awaitable<std::string> NameServer::ask_outside(std::uint32_t vni, std::string asker,
                                                     std::string question, bool by_tcp) {
  if (asking_outside_ >= most_asking_outside) co_return std::string();
  const Counted asking(asking_outside_);
  const TimePoint heard_by = herd_.clock.now() + start_is_heard_in;
  while (!directory_.at_address(asker, vni) && herd_.clock.now() < heard_by) {
    co_await herd_.clock.sleep_until(herd_.clock.now() + start_look);
  }
  const auto endpoint = directory_.at_address(asker, vni);
  if (!endpoint || !endpoints_.asks_only_here(endpoint->container)) co_return std::string();
  co_return co_await outside_.ask(std::move(question), by_tcp);
}

asio::awaitable<void> NameServer::answer_from_outside(std::shared_ptr<Served> served,
                                                      asio::ip::udp::endpoint asker,
                                                      std::string question, std::string refusal) {
  std::string text = co_await ask_outside(served->network.vni, asker.address().to_string(),
                                          std::move(question), false);
  if (text.empty()) text = std::move(refusal);
  boost::system::error_code ignored;
  served->udp.send_to(asio::buffer(text), asker, 0, ignored);
}

asio::awaitable<void> NameServer::answer_datagrams(std::shared_ptr<Served> served) {
  std::array<char, dns_datagram_bytes> message;
  while (served->udp.is_open()) {
    asio::ip::udp::endpoint asker;
    boost::system::error_code failure;
    const std::size_t size = co_await served->udp.async_receive_from(
        asio::buffer(message), asker, asio::redirect_error(asio::use_awaitable, failure));
    if (failure == asio::error::operation_aborted || failure == asio::error::bad_descriptor) {
      co_return;
    }
    if (failure) {  // An earlier answer did not arrive.
      co_await herd_.clock.sleep_until(herd_.clock.now() + after_failure);
      continue;
    }
    const std::string_view question(message.data(), size);
    Reply reply = answer(*served, question, asker.address().to_string(), dns_datagram_bytes);
    if (reply.asks_outside) {
      herd_.tasks.spawn("a name outside", answer_from_outside(served, asker, std::string(question),
                                                              std::move(reply.message)));
    } else if (!reply.message.empty()) {
      // What cannot be sent at once is lost, as datagrams may be: the client asks again.
      served->udp.send_to(asio::buffer(reply.message), asker, 0, failure);
    }
  }
}

asio::awaitable<void> NameServer::accept_connections(std::shared_ptr<Served> served) {
  while (served->tcp.is_open()) {
    boost::system::error_code failure;
    asio::ip::tcp::socket client =
        co_await served->tcp.async_accept(asio::redirect_error(asio::use_awaitable, failure));
    if (failure == asio::error::operation_aborted || failure == asio::error::bad_descriptor) {
      co_return;
    }
    if (failure) {
      co_await herd_.clock.sleep_until(herd_.clock.now() + after_failure);
    } else if (connections_ < most_connections) {
      herd_.tasks.spawn("a name by TCP", answer_connection(served, std::move(client)));
    }
  }
}

asio::awaitable<void> NameServer::answer_connection(std::shared_ptr<Served> served,
                                                    asio::ip::tcp::socket client) {
  const Counted open(connections_);
  const TimePoint deadline = herd_.clock.now() + longest_connection;
  co_await with_deadline(herd_.clock, answer_once(*served, client), deadline);
}

/// One question and its answer. Both arguments outlive it.
asio::awaitable<void> NameServer::answer_once(const Served& served, asio::ip::tcp::socket& client) {
  const std::string question = co_await read_dns_message(client);
  boost::system::error_code failure;
  const std::string asker = client.remote_endpoint(failure).address().to_string();
  Reply reply = answer(served, question, asker, longest_dns_message);
  if (failure || reply.message.empty()) co_return;
  if (reply.asks_outside) {
    std::string text = co_await ask_outside(served.network.vni, asker, question, true);
    if (!text.empty()) reply.message = std::move(text);
  }
  co_await write_dns_message(client, std::move(reply.message));
}

}  // namespace dockherd::agent
