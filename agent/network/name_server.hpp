// Answers the names of the herd's containers, on the gateway of each herd-wide network.
// dockerd asks here for what it does not know itself. Names that are not the herd's are asked of
// the host's servers (outside_names), or refused, so that dockerd asks the container's next server.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "agent/network/address_forwarder.hpp"
#include "agent/network/dns_message.hpp"
#include "agent/network/link_port.hpp"
#include "agent/network/names_port.hpp"
#include "agent/network/network_directory.hpp"
#include "agent/network/outside_names.hpp"
#include "agent/network/own_networks.hpp"
#include "base/inherited_sockets.hpp"
#include "base/task_group.hpp"

namespace dockherd::agent {

/// Whether this host forwards the virtual IP of the endpoint's service.
using IsForwarded = std::function<bool(const Endpoint&)>;

/// Pure. `asker`: the address of the container that asks.
DnsAnswer answer_for(const NetworkDirectory& directory, const DnsQuestion& question,
                     std::uint32_t vni, const std::string& asker,
                     const IsForwarded& is_forwarded = {}, bool is_dependency = false);

class NameServer final : public NamesPort {
 public:
  NameServer(TaskGroup& tasks, Clock& clock, Logger log, LinkPort& links)
      : tasks_(tasks), clock_(clock), log_(std::move(log)), links_(links), outside_(clock) {}

  asio::awaitable<Result<Gateways>> tell(NamesUpdate update) override;

  /// Goes on where this program was before it replaced itself. Before the first tell().
  void resume(const NamesUpdate& everything, InheritedSockets& sockets);
  const NameTable& table() const { return table_; }
  /// No question has been taken and not yet answered.
  bool is_idle() const { return slow_answers_ == 0 && connections_ == 0; }

 private:
  struct Served {
    Served(const asio::any_io_executor& executor, NamedNetwork of)
        : network(std::move(of)), udp(executor), tcp(executor) {}

    NamedNetwork network;
    asio::ip::udp::socket udp;
    asio::ip::tcp::acceptor tcp;
  };

  struct Reply {
    std::string message;    ///< Empty: none is sent.
    bool is_early = false;  ///< To hold back: the table may soon know name or asker.
    std::vector<std::string> servers = {};  ///< For a refusal: name servers to ask instead.
  };

  asio::awaitable<void> open(NamedNetwork network);
  void serve(const NamedNetwork& network, OwnedDescriptor udp, OwnedDescriptor tcp);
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

  TaskGroup& tasks_;
  Clock& clock_;
  Logger log_;
  LinkPort& links_;
  OutsideNames outside_;
  NameTable table_;
  AddressForwarder forwarder_{tasks_, clock_, log_, links_, table_};
  std::optional<TimePoint> first_told_;
  std::minstd_rand random_{1};                             // Only to take turns.
  std::map<std::string, std::shared_ptr<Served>> served_;  // By gateway.
  std::set<std::string> refused_;  // Ids of networks, so that this is logged once.
  std::size_t connections_ = 0;
  std::size_t slow_answers_ = 0;
};

}  // namespace dockherd::agent
