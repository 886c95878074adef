#include "programs/net/connection_resets.hpp"

#include <fmt/format.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <bit>
#include <cerrno>
#include <cstring>
#include <numeric>

#include "base/owned_descriptor.hpp"
#include "base/text.hpp"

namespace dockherd::net {

namespace {

/// A socket answers at most two unexpected packets a second, and a packet may be dropped.
constexpr unsigned reset_rounds = 3;

/// It comes before conntrack, which must not take the packets sent from here for new connections.
constexpr const char* reset_rules = R"(  chain output {
    type filter hook output priority -310; policy accept;
    ip daddr . tcp dport . ip saddr . tcp sport @contacted notrack
    tcp flags & ack == ack ip saddr . tcp sport . ip daddr . tcp dport @dead reject with tcp reset
  }
  chain prerouting {
    type filter hook prerouting priority -310; policy accept;
    tcp flags & ack == ack ip saddr . tcp sport . ip daddr . tcp dport @dead reject with tcp reset
  }
)";

std::string connection_set(std::string_view name, const std::set<std::string>& elements) {
  return fmt::format(
      "  set {} {{\n    type ipv4_addr . inet_service . ipv4_addr . inet_service\n{}  }}\n", name,
      elements.empty() ? ""
                       : "    elements = { " + join({elements.begin(), elements.end()}) + " }\n");
}

struct EmptySegment {
  iphdr ip;
  tcphdr tcp;
};

/// RFC 9293, section 3.1. The sum is the same in either byte order.
std::uint16_t tcp_checksum(const EmptySegment& segment) {
  const auto words = std::bit_cast<std::array<std::uint16_t, sizeof(tcphdr) / 2>>(segment.tcp);
  std::uint64_t sum = std::accumulate(words.begin(), words.end(), std::uint64_t{0}) +
                      segment.ip.saddr + segment.ip.daddr + htons(IPPROTO_TCP) +
                      htons(sizeof(tcphdr));
  while (sum > UINT16_MAX) sum = (sum & UINT16_MAX) + (sum >> 16);
  return static_cast<std::uint16_t>(~sum);
}

/// The kernel fills in the length and the checksum of the IP header.
EmptySegment segment_from_peer(const FlowTuple& connection, std::uint8_t flags,
                               std::uint32_t sequence) {
  EmptySegment segment{};
  segment.ip.version = IPVERSION;
  segment.ip.ihl = sizeof(iphdr) / 4;
  segment.ip.ttl = IPDEFTTL;
  segment.ip.protocol = IPPROTO_TCP;
  segment.ip.saddr = htonl(connection.to.to_v4().to_uint());
  segment.ip.daddr = htonl(connection.from.to_v4().to_uint());
  segment.tcp.th_sport = htons(connection.to_port);
  segment.tcp.th_dport = htons(connection.from_port);
  segment.tcp.th_seq = htonl(sequence);
  segment.tcp.th_off = sizeof(tcphdr) / 4;
  segment.tcp.th_flags = flags;
  segment.tcp.th_win = UINT16_MAX;
  segment.tcp.th_sum = tcp_checksum(segment);
  return segment;
}

}  // namespace

Result<std::size_t> ConnectionResets::begin(const ResetConnections& request) {
  std::set<std::pair<IpAddress, std::uint16_t>> ends;
  for (const RemoteEnd& end : request.ends) ends.emplace(end.address, end.port);
  const auto is_from_peer = [&ends](const FlowTuple& tuple) {
    return ends.contains({tuple.from, 0}) || ends.contains({tuple.from, tuple.from_port});
  };
  const auto flows = flows_where([&](const Flow& flow) {
    return flow.original.protocol == IPPROTO_TCP && !flow.is_closed &&
           is_from_peer(flow.original) != is_from_peer(flow.reply);
  });
  if (!flows) return flows.error();
  if (flows->empty()) return flows->size();
  Batch& batch = batches_.emplace_back();
  batch.only_probes = request.only_probes;
  for (const Flow& flow : *flows)
    batch.connections.push_back(is_from_peer(flow.reply) ? flow.original : flow.reply);
  Result<void> done = write_rules();
  if (done) done = send_round(batch);
  if (done && !request.only_probes) done = forget_flows(*flows);
  if (done) return flows->size();
  batches_.pop_back();
  return done.error();
}

Result<void> ConnectionResets::repeat() {
  const auto is_done = [](const Batch& batch) { return batch.rounds >= reset_rounds; };
  Result<void> done;
  if (std::erase_if(batches_, is_done) > 0 || batches_.empty()) done = write_rules();
  for (Batch& batch : batches_) {
    if (auto sent = send_round(batch); !sent) done = sent;
  }
  return done;
}

Result<void> ConnectionResets::write_rules() {
  std::set<std::string> contacted, dead;
  for (const Batch& batch : batches_) {
    for (const FlowTuple& each : batch.connections) {
      const std::string element = fmt::format("{} . {} . {} . {}", each.from.to_string(),
                                              each.from_port, each.to.to_string(), each.to_port);
      contacted.insert(element);
      if (!batch.only_probes) dead.insert(element);
    }
  }
  std::string table;
  if (!contacted.empty())
    table = connection_set("contacted", contacted) + connection_set("dead", dead) + reset_rules;
  return rules_.replace("ip dockherd_resets", table);
}

/// A probe is an ACK outside the socket's window, which does no harm to a working connection.
Result<void> ConnectionResets::send_round(Batch& batch) {
  const std::uint32_t sequence = ++batch.rounds << 30;
  const OwnedDescriptor socket(
      ::socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW));
  if (!socket.is_open())
    return Error(errc::declined, std::string("raw socket: ") + std::strerror(errno));
  for (const FlowTuple& connection : batch.connections) {
    const EmptySegment segment =
        segment_from_peer(connection, batch.only_probes ? TH_ACK : TH_SYN, sequence);
    const sockaddr_in to{AF_INET, 0, {segment.ip.daddr}, {}};
    const void* target = &to;
    // The container may be gone by now, and its network too.
    ::sendto(socket.get(), &segment, sizeof segment, MSG_DONTROUTE,
             static_cast<const sockaddr*>(target), sizeof to);
  }
  return {};
}

}  // namespace dockherd::net
