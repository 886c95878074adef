#include "agent/network/outside_names.hpp"

#include <algorithm>

#include <boost/asio/ip/udp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "agent/network/dns_stream.hpp"
#include "base/limits.hpp"
#include "base/text_file.hpp"
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr std::uint16_t dns_port = 53;
constexpr std::chrono::seconds servers_valid_for{1};
constexpr std::chrono::seconds longest_look_up{3};  // dockerd waits for 4 s.

std::string text_of_file(const char* path) {
  const auto text = read_text_file(path, limits::json_bytes);
  return text ? *text : "";
}

/// dockerd's own setting comes first. systemd-resolved leaves its real servers in a file of its
/// own.
Resolvers read_hosts_servers() {
  Resolvers servers = read_resolvers(text_of_file("/etc/resolv.conf"));
  const std::string daemon_json = text_of_file("/etc/docker/daemon.json");
  if (auto options = read_daemons_list(daemon_json, "dns-opts"); !options.empty())
    servers.defaults.options = std::move(options);
  if (auto search = read_daemons_list(daemon_json, "dns-search"); !search.empty())
    servers.defaults.search = std::move(search);
  auto of_daemon = read_daemons_list(daemon_json, "dns");
  servers.are_the_daemons = !of_daemon.empty();
  if (!of_daemon.empty()) servers.reachable = std::move(of_daemon);
  if (servers.reachable.empty()) {
    servers.reachable = read_resolvers(text_of_file("/run/systemd/resolve/resolv.conf")).reachable;
  }
  // A container has room for two of them, and most networks have no IPv6.
  if (!servers.are_the_daemons)
    std::stable_partition(servers.reachable.begin(), servers.reachable.end(),
                          [](const std::string& each) { return each.find(':') == each.npos; });
  return servers;
}

asio::awaitable<std::string> ask_by_udp(asio::ip::address server, std::string question) {
  const auto executor = co_await asio::this_coro::executor;
  asio::ip::udp::socket socket(executor);
  boost::system::error_code failure;
  socket.connect({server, dns_port}, failure);
  if (!failure) socket.send(asio::buffer(question), 0, failure);
  if (failure) co_return std::string();
  std::string answer(longest_dns_message, '\0');
  const std::size_t size = co_await socket.async_receive(
      asio::buffer(answer), asio::redirect_error(asio::use_awaitable, failure));
  answer.resize(size);
  co_return answer;
}

asio::awaitable<std::string> ask_by_tcp(asio::ip::address server, std::string question) {
  const auto executor = co_await asio::this_coro::executor;
  asio::ip::tcp::socket socket(executor);
  const asio::ip::tcp::endpoint endpoint(server, dns_port);
  boost::system::error_code failure;
  co_await socket.async_connect(endpoint, asio::redirect_error(asio::use_awaitable, failure));
  if (failure) co_return std::string();
  co_await write_dns_message(socket, std::move(question));
  co_return co_await read_dns_message(socket);
}

}  // namespace

const Resolvers& OutsideNames::servers() {
  if (clock_.now() >= valid_until_) {
    servers_ = read_hosts_servers();
    valid_until_ = clock_.now() + servers_valid_for;
  }
  return servers_;
}

asio::awaitable<std::string> OutsideNames::ask(std::vector<std::string> servers,
                                               std::string question, bool by_tcp) {
  const TimePoint end = clock_.now() + longest_look_up;
  std::int64_t left = std::ssize(servers);
  const auto exchange = by_tcp ? ask_by_tcp : ask_by_udp;
  for (const std::string& server : servers) {
    // One that is silent leaves time for the next.
    const TimePoint deadline = clock_.now() + (end - clock_.now()) / left--;
    auto asking = exchange(asio::ip::make_address(server), question);
    auto answer = co_await with_deadline(clock_, std::move(asking), deadline);
    if (answer && !answer->empty()) co_return std::move(*answer);
  }
  co_return std::string();
}

}  // namespace dockherd::agent
