#include "agent/network/name_server.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "agent/network/dns_stream.hpp"
#include "base/counted.hpp"
#include "base/with_deadline.hpp"
#include "engine_api/networks/address_ranges.hpp"
#include "engine_api/networks/borrowed_address.hpp"
#include "engine_api/networks/one_off_name.hpp"
#include "engine_api/networks/served_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_slow_answers = 256;
/// A new agent has heard of the other hosts' containers by then. dockerd waits 4 s for an answer.
constexpr std::chrono::seconds herd_is_heard_in{3};
/// A container may ask before the agent has heard of its start.
constexpr std::chrono::seconds start_is_heard_in{1};
constexpr std::chrono::milliseconds start_look{10};
constexpr std::size_t most_connections = 64;
constexpr std::chrono::seconds longest_connection{5};
constexpr std::chrono::milliseconds after_failure{100};

bool is_within(const std::string& subnet, const std::string& address) {
  const auto whole = engine_api::parse_subnet(subnet);
  return whole && engine_api::is_in_subnet(*whole, address);
}

/// Such an answer may change once the asker and its own project are known.
bool finds_other_project(const NetworkDirectory& directory, const std::string& name,
                         std::uint32_t vni, const std::string& asker) {
  const auto asking = directory.at_address(asker, vni);
  return std::ranges::any_of(directory.named(name, vni, asker), [&asking](const Endpoint& each) {
    return !each.project.empty() && (!asking || asking->project != each.project);
  });
}

}  // namespace

DnsAnswer answer_for(const NetworkDirectory& directory, const DnsQuestion& question,
                     std::uint32_t vni, const std::string& asker, const IsForwarded& is_forwarded,
                     bool is_dependency) {
  DnsAnswer answer;
  if (question.type == static_cast<std::uint16_t>(DnsType::ptr)) {
    answer.pointer = directory.name_at(address_in_name(question.name), vni, asker);
    answer.is_refused = answer.pointer.empty();
    return answer;
  }
  std::vector<Endpoint> found = directory.named(question.name, vni, asker, is_dependency);
  // Passed as a dependency, so that it never leads to another project.
  if (found.empty())
    found = directory.named(engine_api::one_off_name(question.name), vni, asker, true);
  // A known name without an address of that type gets an empty answer: for a refusal or an error
  // some clients would give up on the name.
  answer.is_refused = found.empty();
  const bool wants_ipv4 = question.type == static_cast<std::uint16_t>(DnsType::a);
  const bool wants_ipv6 = question.type == static_cast<std::uint16_t>(DnsType::aaaa);
  std::set<std::string> virtual_addresses;
  for (const Endpoint& endpoint : found) {
    if (virtual_addresses.contains(endpoint.virtual_address)) continue;
    if (is_forwarded && directory.is_asked_as_service(endpoint, question.name, vni, asker) &&
        is_forwarded(endpoint)) {
      virtual_addresses.insert(endpoint.virtual_address);
      if (wants_ipv4) answer.addresses.push_back(endpoint.virtual_address);
      continue;
    }
    if (wants_ipv4) answer.addresses.push_back(endpoint.address);
    if (wants_ipv6 && !endpoint.address6.empty()) answer.addresses.push_back(endpoint.address6);
  }
  return answer;
}

asio::awaitable<Result<NamesPort::Gateways>> NameServer::tell(NamesUpdate update) {
  first_told_ = first_told_.value_or(clock_.now());
  table_.apply(update, clock_.now());
  forwarder_.follow_table(clock_.now() - *first_told_ >= herd_is_heard_in);
  if (update.networks) {
    std::erase_if(served_, [&update](const auto& served) {
      if (std::ranges::contains(*update.networks, served.second->network)) return false;
      boost::system::error_code ignored;
      served.second->udp.close(ignored);
      served.second->tcp.close(ignored);
      return true;
    });
    refused_.clear();
  }
  for (const NamedNetwork& network : std::vector(table_.networks())) {
    if (!served_.contains(network.gateway)) co_await open(network);
  }
  if (update.waits_for_rules) co_await forwarder_.wait_until_applied();
  Gateways gateways;
  for (const auto& [gateway, served] : served_) gateways.insert(gateway);
  co_return gateways;
}

void NameServer::resume(const NamesUpdate& everything, InheritedSockets& sockets) {
  first_told_ = clock_.now() - herd_is_heard_in;
  table_.apply(everything, clock_.now());
  forwarder_.follow_table(true);
  for (const NamedNetwork& network : table_.networks()) {
    OwnedDescriptor udp = sockets.take(SOCK_DGRAM, network.gateway, net::names_port),
                    tcp = sockets.take(SOCK_STREAM, network.gateway, net::names_port);
    if (udp.is_open() && tcp.is_open()) {
      serve(network, std::move(udp), std::move(tcp));
    } else {
      tasks_.spawn("name sockets", open(network));
    }
  }
}

asio::awaitable<void> NameServer::open(NamedNetwork network) {
  const net::IpAddress address = net::plain_address(network.gateway).value_or(net::IpAddress());
  std::vector<OwnedDescriptor> sockets;
  for (const bool is_tcp : {false, true}) {
    const auto answer = co_await links_.ask(net::NetRequest(net::BindNames{is_tcp, address}));
    if (sockets.emplace_back(answer ? answer->descriptor : -1).is_open()) continue;
    if (refused_.insert(network.id).second)
      log_->warn("names of other hosts are not served network={} error={}", loggable(network.name),
                 loggable(answer ? "no socket came" : answer.error().message, 256));
    co_return;
  }
  if (!served_.contains(network.gateway))
    serve(network, std::move(sockets[0]), std::move(sockets[1]));
}

void NameServer::serve(const NamedNetwork& network, OwnedDescriptor udp, OwnedDescriptor tcp) {
  auto served = std::make_shared<Served>(tasks_.executor(), network);
  served->udp.assign(asio::ip::udp::v4(), udp.release());
  served->tcp.assign(asio::ip::tcp::v4(), tcp.release());
  served_.emplace(network.gateway, served);
  tasks_.spawn("names", answer_datagrams(served));
  tasks_.spawn("names by TCP", accept_connections(served));
}

/// Null for a container that is not known yet, and for any other sender.
const NameAsker* NameServer::asker_at(const Served& served, const std::string& address) const {
  const auto& askers = table_.askers();
  if (const auto endpoint = table_.directory().at_address(address, served.network.vni)) {
    const auto found = askers.find(endpoint->container);
    return found == askers.end() ? nullptr : &found->second;
  }
  for (const auto& [id, asker] : askers) {
    if (asker.gateway == served.network.gateway && std::ranges::contains(asker.addresses, address))
      return &asker;
  }
  return nullptr;
}

NameServer::Reply NameServer::answer(const Served& served, std::string_view message,
                                     const std::string& address, std::size_t longest) {
  auto question = decode_question(message);
  if (!question) return {};
  const NameAsker* asker = asker_at(served, address);
  const bool is_redirected = asker != nullptr && !asker->redirected_server.empty();
  DnsAnswer found;
  found.is_refused = true;
  // Containers of other networks reach this address, too. They are told nothing.
  if (!is_redirected && !is_within(served.network.subnet, address))
    return {encode_dns_answer(*question, found, longest)};
  static const std::string searched = "." + std::string(engine_api::herd_search_domain);
  if (boost::to_lower_copy(question->name).ends_with(searched))
    question->name.resize(question->name.size() - searched.size());
  if (asker != nullptr) {
    const auto link = asker->links.find(boost::to_lower_copy(question->name));
    if (link != asker->links.end()) question->name = link->second;
  }
  const bool is_young = clock_.now() - first_told_.value_or(clock_.now()) < herd_is_heard_in;
  const std::string& asking = is_redirected ? asker->address : address;
  bool is_early =
      (is_young || asker == nullptr) && address != served.network.gateway &&
      finds_other_project(table_.directory(), question->name, served.network.vni, asking);
  const auto is_forwarded = [&](const Endpoint& task) {
    const auto state = forwarder_.state_of(task.vni, task.virtual_address);
    // An asker that is not known yet may turn out to be a task of that service.
    is_early = is_early || state == AddressForwarder::State::soon ||
               (asker == nullptr && address != served.network.gateway);
    return state != AddressForwarder::State::failed;
  };
  found = answer_for(
      table_.directory(), *question, served.network.vni, asking, is_forwarded,
      asker != nullptr && asker->dependencies.contains(boost::to_lower_copy(question->name)));
  std::shuffle(found.addresses.begin(), found.addresses.end(), random_);
  Reply reply{encode_dns_answer(*question, found, longest), is_early};
  if (!found.is_refused) return reply;
  const bool may_be_ours =
      !question->name.contains('.') || question->name.ends_with("." + served.network.name);
  reply.is_early =
      (may_be_ours && is_young) || (asker == nullptr && (may_be_ours || outside_.need_the_agent()));
  if (is_redirected && asker->is_forwarded) reply.servers.push_back(asker->redirected_server);
  if (asker != nullptr && asker->has_hosts_servers && !outside_.servers().are_the_daemons)
    reply.servers = outside_.servers().all;
  return reply;
}

/// For a question that answer() has refused: waits while it is too early for that, and then asks
/// the servers that the container cannot ask itself.
asio::awaitable<std::string> NameServer::answer_slowly(std::shared_ptr<Served> served,
                                                       std::string address, std::string question,
                                                       bool by_tcp) {
  const std::size_t longest = by_tcp ? longest_dns_message : dns_datagram_bytes;
  Reply reply = answer(*served, question, address, longest);
  if (slow_answers_ >= most_slow_answers) co_return reply.message;
  const Counted slow(slow_answers_);
  const TimePoint heard_by = std::max<TimePoint>(
      clock_.now() + start_is_heard_in, first_told_.value_or(clock_.now()) + herd_is_heard_in);
  while (reply.is_early && clock_.now() < heard_by) {
    co_await clock_.sleep_for(start_look);
    reply = answer(*served, question, address, longest);
  }
  std::string text = co_await outside_.ask(reply.servers, std::move(question), by_tcp);
  if (text.empty()) co_return reply.message;
  co_return text;
}

asio::awaitable<void> NameServer::send_slowly(std::shared_ptr<Served> served,
                                              asio::ip::udp::endpoint asker, std::string question) {
  const std::string text =
      co_await answer_slowly(served, asker.address().to_string(), std::move(question), false);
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
      co_await clock_.sleep_for(after_failure);
      continue;
    }
    const std::string_view question(message.data(), size);
    const Reply reply = answer(*served, question, asker.address().to_string(), dns_datagram_bytes);
    if (reply.is_early || !reply.servers.empty()) {
      tasks_.spawn("a name that takes time", send_slowly(served, asker, std::string(question)));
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
      co_await clock_.sleep_for(after_failure);
    } else if (connections_ < most_connections) {
      tasks_.spawn("a name by TCP", answer_connection(served, std::move(client)));
    }
  }
}

asio::awaitable<void> NameServer::answer_connection(std::shared_ptr<Served> served,
                                                    asio::ip::tcp::socket client) {
  const Counted open(connections_);
  const TimePoint deadline = clock_.now() + longest_connection;
  co_await with_deadline(clock_, answer_once(served, client), deadline);
}

/// One question and its answer. `client` outlives it.
asio::awaitable<void> NameServer::answer_once(std::shared_ptr<Served> served,
                                              asio::ip::tcp::socket& client) {
  const std::string question = co_await read_dns_message(client);
  boost::system::error_code failure;
  const std::string asker = client.remote_endpoint(failure).address().to_string();
  if (failure) co_return;
  std::string text = co_await answer_slowly(served, asker, question, true);
  if (!text.empty()) co_await write_dns_message(client, std::move(text));
}

}  // namespace dockherd::agent
