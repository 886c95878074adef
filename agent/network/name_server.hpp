// Answers the names of the herd's containers, on the gateway of each network over several hosts.
// dockerd asks here for what it does not know itself. Names that are not the herd's are refused,
// and dockerd asks its next server; where there is none, see outside_names.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "agent/network/dns_message.hpp"
#include "agent/network/endpoint_watcher.hpp"
#include "agent/network/link_port.hpp"
#include "agent/network/network_directory.hpp"
#include "agent/network/outside_names.hpp"
#include "agent/network/own_networks.hpp"
#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// Pure. `asker`: the address of the container that asks.
DnsAnswer answer_for(const NetworkDirectory& directory, const DnsQuestion& question,
                     std::uint32_t vni, const std::string& asker);

/// One thread only.
class NameServer {
 public:
  NameServer(Herd& herd, const NetworkDirectory& directory, const EndpointWatcher& endpoints,
             OutsideNames& outside)
      : herd_(herd), directory_(directory), endpoints_(endpoints), outside_(outside) {}

  /// Serves exactly these networks from now on.
  asio::awaitable<void> serve(LinkPort& port, std::vector<OwnNetwork> networks);
  /// Whether containers of the network can ask here.
  bool serves(const OwnNetwork& network) const { return served_.contains(network.gateway); }

 private:
  struct Served {
    Served(const asio::any_io_executor& executor, OwnNetwork of)
        : network(std::move(of)), udp(executor), tcp(executor) {}
    OwnNetwork network;
    asio::ip::udp::socket udp;
    asio::ip::tcp::acceptor tcp;
  };

  struct Reply {
    std::string message;    ///< Empty: none is sent.
    bool is_early = false;  ///< It is a refusal, and the name or the asker may be heard of soon.
    std::vector<std::string> servers = {};  ///< It is a refusal, and these may know better.
  };

  asio::awaitable<bool> open(LinkPort& port, OwnNetwork network);
  asio::awaitable<void> answer_datagrams(std::shared_ptr<Served> served);
  asio::awaitable<void> accept_connections(std::shared_ptr<Served> served);
  asio::awaitable<void> answer_connection(std::shared_ptr<Served> served,
                                          asio::ip::tcp::socket client);
  asio::awaitable<void> answer_once(std::shared_ptr<Served> served, asio::ip::tcp::socket& client);
  asio::awaitable<void> send_slowly(std::shared_ptr<Served> served, asio::ip::udp::endpoint asker,
                                    std::string question);
  asio::awaitable<std::string> answer_slowly(std::shared_ptr<Served> served, std::string address,
                                             std::string question, bool by_tcp);
  Reply answer(const Served& served, std::string_view message, const std::string& address,
               std::size_t longest);
  const NameAsker* asker_at(const Served& served, const std::string& address) const;

  Herd& herd_;
  const NetworkDirectory& directory_;
  const EndpointWatcher& endpoints_;
  OutsideNames& outside_;
  std::map<std::string, std::shared_ptr<Served>> served_;  // By gateway.
  std::size_t connections_ = 0;
  std::size_t slow_answers_ = 0;
};

}  // namespace dockherd::agent
