#include "cli/herd/local_relay.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <csignal>
#include <future>
#include <list>

#include "cli/herd/platform.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/complaint.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t max_relayed_connections = 200;
constexpr int first_request_timeout_ms = 30'000;

/// Empty at the end of the input.
std::string read_available(int socket) {
  std::string bytes(64u << 10, '\0');
  const ssize_t size = ::read(socket, bytes.data(), bytes.size());
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return bytes;
}

/// False after a timeout, and when `stopped` is readable.
bool wait_until_readable(int socket, int stopped, int timeout_ms) {
  std::array<pollfd, 2> watched{{{socket, POLLIN, 0}, {stopped, POLLIN, 0}}};
  while (::poll(watched.data(), watched.size(), timeout_ms) < 0 && errno == EINTR) continue;
  return watched[0].revents != 0 && watched[1].revents == 0;
}

}  // namespace

Result<OwnedDescriptor> listen_on_loopback(std::uint16_t& port) {
  using boost::asio::ip::tcp;
  try {
    boost::asio::io_context loop;
    tcp::acceptor listener(loop, {boost::asio::ip::address_v4::loopback(), port});
    listener.set_option(tcp::no_delay(true));  // Its connections inherit this.
    port = listener.local_endpoint().port();
    return OwnedDescriptor(listener.release());
  } catch (const boost::system::system_error& failure) {
    return Error(errc::declined, "cannot listen on local port " + std::to_string(port) + ": " +
                                     failure.code().message());
  }
}

LocalRelay::LocalRelay(const HerdClient& herd, OwnedDescriptor listener, RewriteRules rules,
                       OpenerFactory make_opener)
    : target_(herd.target()),
      rules_(std::move(rules)),
      make_opener_(std::move(make_opener)),
      listener_(std::move(listener)),
      current_(static_cast<std::size_t>(&herd.address() - herd.target().addresses.data())) {
  const std::string& url = herd.address().base_url;
  rules_.host = url.substr(url.rfind('/') + 1);
  rules_.token = target_.token;
  ::fcntl(listener_.get(), F_SETFD, FD_CLOEXEC);
  auto ends = make_socket_pair();
  if (!ends[0].is_open()) throw std::system_error(errno, std::generic_category(), "socketpair");
  stopped_ = std::move(ends[0]);
  stopper_ = std::move(ends[1]);
  acceptor_ = std::thread(&LocalRelay::accept_clients, this);
}

LocalRelay::~LocalRelay() {
  stopper_ = OwnedDescriptor();
  acceptor_.join();
}

void LocalRelay::accept_clients() {
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
  std::list<std::future<void>> connections;
  while (wait_until_readable(listener_.get(), stopped_.get(), -1)) {
    OwnedDescriptor client = accept_client(listener_.get());
    connections.remove_if([](const std::future<void>& each) {
      return each.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    if (connections.size() >= max_relayed_connections) {
      remark("a connection was refused: " + std::to_string(connections.size()) +
             " are open already");
    } else if (client.is_open()) {
      connections.push_back(
          std::async(std::launch::async, &LocalRelay::serve, this, std::move(client)));
    }
  }
}

/// Null when no host answers.
std::unique_ptr<HijackedConnection> LocalRelay::connect() {
  for (std::size_t first = current_, tried = 0; tried < target_.addresses.size(); ++tried) {
    const std::size_t index = (first + tried) % target_.addresses.size();
    const HerdAddress& address = target_.addresses[index];
    std::unique_lock lock(connecting_);
    if (wait_until_readable(stopped_.get(), -1, 0)) break;
    const Opener open = make_opener_ ? make_opener_() : nullptr;
    if (!address.ssh) lock.unlock();
    auto connection = std::make_unique<HijackedConnection>();
    const auto connected =
        open ? open(*connection, address) : connection->connect(target_, address);
    if (connected) {
      current_ = index;
      return connection;
    }
    remark(address.text() + ": " + connected.error().message);
  }
  return nullptr;
}

void LocalRelay::serve(OwnedDescriptor client) {
  RequestRewriter rewriter(rules_);
  std::string request;
  while (!make_opener_ && request.empty() && rewriter.response().empty()) {
    if (!wait_until_readable(client.get(), stopped_.get(), first_request_timeout_ms)) return;
    const std::string bytes = read_available(client.get());
    if (bytes.empty()) return;
    request = rewriter.feed(bytes);
  }
  if (const auto herd = rewriter.response().empty() ? connect() : nullptr)
    pass_on(client.get(), rewriter, *herd, std::move(request));
  write_all(client.get(), rewriter.response());
}

/// Each direction reads only when its last bytes have been sent, and neither holds up the other.
void LocalRelay::pass_on(int client, RequestRewriter& rewriter, HijackedConnection& herd,
                         std::string unsent) {
  std::string_view to_herd = unsent, to_client;
  for (bool has_input = true; rewriter.response().empty();) {
    if (!to_herd.empty()) to_herd.remove_prefix(herd.send(to_herd));
    if (!herd.takes_input()) to_herd = {};
    if (to_client.empty()) to_client = herd.receive();
    if (to_client.empty() && herd.ended()) return;

    const auto events = [](bool reads, bool writes) {
      return static_cast<short>((reads ? POLLIN : 0) | (writes ? POLLOUT : 0));
    };
    const short of_herd = events(to_client.empty(), !to_herd.empty());
    std::array<pollfd, 3> watched{
        {{client, events(has_input && to_herd.empty(), !to_client.empty()), 0},
         {of_herd == 0 ? -1 : herd.descriptor(), of_herd, 0},
         {stopped_.get(), POLLIN, 0}}};
    if (::poll(watched.data(), watched.size(), -1) < 0) continue;
    if (watched[2].revents != 0 || (watched[0].revents & (POLLHUP | POLLERR)) != 0) return;
    if ((watched[0].revents & POLLOUT) != 0) {
      const ssize_t sent = ::send(client, to_client.data(), to_client.size(), MSG_DONTWAIT);
      if (sent < 0 && errno != EAGAIN) return;
      if (sent > 0) to_client.remove_prefix(static_cast<std::size_t>(sent));
    }
    if ((watched[0].revents & POLLIN) != 0) {
      const std::string bytes = read_available(client);
      has_input = !bytes.empty();
      if (!has_input) herd.end_sending();
      to_herd = unsent = make_opener_ ? bytes : rewriter.feed(bytes);
    }
  }
}

}  // namespace dockherd::cli
