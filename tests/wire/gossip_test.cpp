// Our gossip beside czmq's zgossip, as client and as server, over loopback.
#include <czmq.h>
#include <gmock/gmock.h>

#include <boost/asio/io_context.hpp>

#include "bus/gossip_discovery.hpp"
#include "tests/wire/event_loop.hpp"

namespace dockherd::bus {
namespace {

using namespace std::string_literals;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// A zgossip actor that has what it delivers read by us.
class ZGossip {
 public:
  explicit ZGossip(const char* name) : actor_(start(name)) {}
  ~ZGossip() {
    zpoller_destroy(&poller_);
    zactor_destroy(&actor_);
  }
  ZGossip(const ZGossip&) = delete;
  ZGossip& operator=(const ZGossip&) = delete;

  /// Binds; the port is returned.
  std::uint16_t bind(const std::string& endpoint) {
    zstr_sendx(actor_, "BIND", endpoint.c_str(), nullptr);
    zstr_sendx(actor_, "PORT", nullptr);
    char* command = nullptr;
    char* port = nullptr;
    zstr_recvx(actor_, &command, &port, nullptr);
    const auto number = static_cast<std::uint16_t>(std::stoi(port));
    zstr_free(&command);
    zstr_free(&port);
    return number;
  }
  void connect(const std::string& endpoint) {
    zstr_sendx(actor_, "CONNECT", endpoint.c_str(), nullptr);
  }
  void publish(const NodeId& id, const std::string& value) {
    zstr_sendx(actor_, "PUBLISH", id.hex().c_str(), value.c_str(), nullptr);
  }
  /// Whether a tuple has been delivered so far.
  bool has(const NodeId& id, const std::string& value) {
    void* readable = nullptr;
    while ((readable = zpoller_wait(poller_, 0)) != nullptr) {
      char* command = nullptr;
      char* key = nullptr;
      char* text = nullptr;
      zstr_recvx(actor_, &command, &key, &text, nullptr);
      if (command != nullptr && command == "DELIVER"s) tuples_[key] = text;
      zstr_free(&command);
      zstr_free(&key);
      zstr_free(&text);
    }
    const auto found = tuples_.find(id.hex());
    return found != tuples_.end() && found->second == value;
  }

 private:
  static zactor_t* start(const char* name) {
    zsys_handler_set(nullptr);
    zsys_set_logstream(nullptr);
    return zactor_new(zgossip, const_cast<char*>(name));
  }

  zactor_t* actor_;
  zpoller_t* poller_ = zpoller_new(actor_, nullptr);
  std::map<std::string, std::string> tuples_;
};

struct Agent {
  Agent(asio::io_context& loop, std::uint8_t number, GossipSettings settings)
      : id(test_node(number)),
        endpoint("tcp://127.0.0.1:" + std::to_string(40'000 + number)),
        discovery(std::make_unique<GossipDiscovery>(loop.get_executor(), std::move(settings),
                                                    null_logger())) {
    discovery->start(listener, id, endpoint);
  }
  bool saw(const Agent& other) const { return listener.saw(other.id, other.endpoint); }

  NodeId id;
  std::string endpoint;
  RecordingDiscoveryListener listener;
  std::unique_ptr<GossipDiscovery> discovery;
};

GossipSettings client_of(std::initializer_list<std::string> seeds) {
  GossipSettings settings;
  settings.seeds = seeds;
  return settings;
}

GossipSettings server_on(const std::string& address,
                         std::initializer_list<std::string> seeds = {}) {
  GossipSettings settings = client_of(seeds);
  settings.bind = address;
  return settings;
}

std::string local(std::uint16_t port) {
  return "127.0.0.1:" + std::to_string(port);
}

class Gossip : public testing::Test {
 protected:
  asio::io_context loop{1};
};

TEST_F(Gossip, a_client_says_hello_and_publishes_its_tuple_byte_by_byte) {
  zmq::context_t context;
  zmq::socket_t router(context, zmq::socket_type::router);
  router.bind("tcp://127.0.0.1:*");
  const Agent agent(loop, 1, client_of({router.get(zmq::sockopt::last_endpoint)}));
  std::vector<std::string> heard;
  ASSERT_TRUE(run_until(loop, [&] {
    zmq::message_t identity;
    zmq::message_t frame;
    if (!router.recv(identity, zmq::recv_flags::dontwait)) return false;
    (void)router.recv(frame);
    heard.push_back(frame.to_string());
    return heard.size() == 3;
  }));
  EXPECT_EQ(heard[0], "\xAA\xA0\x01\x01"s);
  EXPECT_EQ(heard[1], "\xAA\xA0\x02\x01\x20"s + agent.id.hex() + "\x00\x00\x00\x15"s +
                          "tcp://127.0.0.1:40001" + "\x00\x00\x75\x30"s);  // 30,000 ms to live.
  EXPECT_EQ(heard[2], "\xAA\xA0\x03\x01"s);                                // PING
}

TEST_F(Gossip, a_zgossip_server_is_our_seed_and_keeps_us_beyond_its_one_second) {
  ZGossip seed("seed");
  const std::uint16_t port = seed.bind("tcp://127.0.0.1:*");
  seed.publish(test_node(99), "tcp://127.0.0.1:40099");
  const Agent first(loop, 1, client_of({local(port)}));
  ASSERT_TRUE(run_until(loop, [&] { return first.listener.saw(test_node(99)); }));
  ASSERT_TRUE(run_until(loop, [&] { return seed.has(first.id, first.endpoint); }));
  run_for(loop, milliseconds(2'500));
  // A client that was dropped for silence would not be told of this.
  const Agent second(loop, 2, client_of({local(port)}));
  EXPECT_TRUE(run_until(loop, [&] { return first.saw(second) && second.saw(first); }));
  EXPECT_FALSE(first.listener.saw(first.id));
}

TEST_F(Gossip, agents_on_two_linked_zgossip_seeds_see_each_other) {
  // zgossip seeds drop each other after a quiet second (see below). Where this process itself was
  // kept waiting for that long the seeds are no longer linked: then others are tried.
  bool both = false;
  for (int attempt = 0; attempt < 3 && !both; ++attempt) {
    ZGossip one("one");
    ZGossip two("two");
    const std::uint16_t port_one = one.bind("tcp://127.0.0.1:*");
    const std::uint16_t port_two = two.bind("tcp://127.0.0.1:*");
    two.connect("tcp://" + local(port_one));
    one.connect("tcp://" + local(port_two));
    const Agent first(loop, 1, client_of({local(port_one)}));
    const Agent second(loop, 2, client_of({local(port_two)}));
    both = run_until(loop, [&] { return first.saw(second) && second.saw(first); }, seconds(10));
  }
  EXPECT_TRUE(both);
}

TEST_F(Gossip, agents_on_two_zgossip_seeds_whose_link_went_quiet_see_each_other_one_way_at_least) {
  // zgossip seeds drop each other after a quiet second. What the second agent publishes wakes one
  // direction; it then sees the first one, and its HELLO is all that a session needs.
  ZGossip one("one");
  ZGossip two("two");
  const std::uint16_t port_one = one.bind("tcp://127.0.0.1:*");
  const std::uint16_t port_two = two.bind("tcp://127.0.0.1:*");
  two.connect("tcp://" + local(port_one));
  one.connect("tcp://" + local(port_two));
  run_for(loop, milliseconds(1'500));
  const Agent first(loop, 1, client_of({local(port_one)}));
  run_for(loop, milliseconds(1'500));
  const Agent second(loop, 2, client_of({local(port_two)}));
  EXPECT_TRUE(run_until(loop, [&] { return first.saw(second) || second.saw(first); }));
}

TEST_F(Gossip, zgossip_clients_of_our_server_see_us_and_each_other) {
  const Agent server(loop, 1, server_on("127.0.0.1:25671"));
  ZGossip first("first");
  ZGossip second("second");
  first.connect("tcp://127.0.0.1:25671");
  second.connect("tcp://127.0.0.1:25671");
  first.publish(test_node(98), "tcp://127.0.0.1:40098");
  ASSERT_TRUE(run_until(loop, [&] { return second.has(test_node(98), "tcp://127.0.0.1:40098"); }));
  EXPECT_TRUE(server.listener.saw(test_node(98), "tcp://127.0.0.1:40098"));
  EXPECT_TRUE(run_until(loop, [&] { return first.has(server.id, server.endpoint); }));
  // zgossip's clients never send PING: they stay all the same.
  run_for(loop, milliseconds(1'500));
  second.publish(test_node(97), "tcp://127.0.0.1:40097");
  EXPECT_TRUE(run_until(loop, [&] { return first.has(test_node(97), "tcp://127.0.0.1:40097"); }));
}

TEST_F(Gossip, a_tuple_goes_through_our_server_and_a_zgossip_seed_to_an_agent_behind_it) {
  ZGossip seed("seed");
  const std::uint16_t port = seed.bind("tcp://127.0.0.1:*");
  const Agent middle(loop, 1, server_on("127.0.0.1:25672", {local(port)}));
  const Agent outer(loop, 2, client_of({"127.0.0.1:25672"}));
  const Agent behind(loop, 3, client_of({local(port)}));
  EXPECT_TRUE(run_until(loop, [&] { return outer.saw(behind) && behind.saw(outer); }));
}

TEST_F(Gossip, a_zgossip_seed_that_restarts_is_found_again) {
  auto seed = std::make_unique<ZGossip>("seed");
  const std::uint16_t port = seed->bind("tcp://127.0.0.1:*");
  const Agent first(loop, 1, client_of({local(port)}));
  ASSERT_TRUE(run_until(loop, [&] { return seed->has(first.id, first.endpoint); }));
  seed.reset();
  ASSERT_TRUE(run_until(loop, [&] { return first.discovery->seeds_up() == 0; }));
  run_for(loop, milliseconds(1'000));
  seed = std::make_unique<ZGossip>("again");
  ASSERT_EQ(seed->bind("tcp://" + local(port)), port);
  EXPECT_TRUE(run_until(loop, [&] { return seed->has(first.id, first.endpoint); }));
  const Agent second(loop, 2, client_of({local(port)}));
  EXPECT_TRUE(run_until(loop, [&] { return first.saw(second) && second.saw(first); }));
}

TEST_F(Gossip, our_own_seed_that_restarts_with_an_empty_table_knows_all_again) {
  auto seed = std::make_unique<Agent>(loop, 9, server_on("127.0.0.1:25673"));
  const Agent first(loop, 1, client_of({"127.0.0.1:25673"}));
  const Agent second(loop, 2, client_of({"tcp://127.0.0.1:25673"}));
  ASSERT_TRUE(run_until(loop, [&] { return first.saw(second) && second.saw(first); }));
  seed.reset();
  run_for(loop, milliseconds(500));
  seed = std::make_unique<Agent>(loop, 8, server_on("127.0.0.1:25673"));
  EXPECT_TRUE(run_until(loop, [&] {
    return seed->saw(first) && seed->saw(second) && first.saw(*seed) && second.saw(*seed);
  }));
}

TEST_F(Gossip, a_seed_that_starts_later_is_found_and_one_live_seed_is_enough) {
  const Agent first(loop, 1, client_of({"127.0.0.1:1", "127.0.0.1:25674"}));
  const Agent second(loop, 2, client_of({"127.0.0.1:25674", "no-such-host.invalid:5"}));
  run_for(loop, milliseconds(700));
  const Agent seed(loop, 3, server_on("127.0.0.1:25674", {"127.0.0.1:25674"}));  // Its own seed.
  EXPECT_TRUE(run_until(loop, [&] { return first.saw(second) && second.saw(first); }));
  EXPECT_FALSE(seed.listener.saw(seed.id));
}

TEST_F(Gossip, a_host_name_is_resolved) {
  const Agent seed(loop, 1, server_on("127.0.0.1:25675"));
  const Agent client(loop, 2, client_of({"localhost:25675"}));
  EXPECT_TRUE(run_until(loop, [&] { return seed.saw(client) && client.saw(seed); }));
}

TEST_F(Gossip, a_dead_nodes_tuple_ends_everywhere_between_agents) {
  GossipSettings settings = server_on("127.0.0.1:25676");
  settings.times.lifetime = milliseconds(4'500);
  settings.times.refresh = milliseconds(1'500);
  settings.repeat_sightings = milliseconds(50);
  const Agent seed(loop, 1, settings);
  settings.bind.clear();
  settings.seeds = {"127.0.0.1:25676"};
  const Agent second(loop, 2, settings);
  auto dying = std::make_unique<Agent>(loop, 3, settings);
  ASSERT_TRUE(run_until(loop, [&] { return second.saw(*dying); }));
  run_for(loop, milliseconds(6'000));
  // Refreshed, not ended.
  EXPECT_TRUE(run_until(loop, [&] { return second.discovery->tuples() == 2; }));
  dying.reset();
  EXPECT_TRUE(run_until(
      loop, [&] { return second.discovery->tuples() == 1 && seed.discovery->tuples() == 1; },
      seconds(60)));
}

TEST_F(Gossip, garbage_and_strangers_messages_do_not_end_the_server) {
  const Agent server(loop, 1, server_on("127.0.0.1:25677"));
  zmq::context_t context;
  zmq::socket_t dealer(context, zmq::socket_type::dealer);
  dealer.connect("tcp://127.0.0.1:25677");
  dealer.set(zmq::sockopt::rcvtimeo, 5'000);
  dealer.send(zmq::str_buffer("garbage"));
  dealer.send(zmq::buffer("\xAA\xA0\x09\x01"s));
  dealer.send(zmq::str_buffer("two"), zmq::send_flags::sndmore);
  dealer.send(zmq::str_buffer("frames"));
  dealer.send(zmq::buffer("\xAA\xA0\x03\x01"s));  // PING without HELLO.
  std::string answer;
  ASSERT_TRUE(run_until(loop, [&] {
    zmq::message_t frame;
    if (!dealer.recv(frame, zmq::recv_flags::dontwait)) return false;
    answer = frame.to_string();
    return true;
  }));
  EXPECT_EQ(answer, "\xAA\xA0\x05\x01"s);  // INVALID: say HELLO.
  EXPECT_EQ(server.discovery->clients(), 0u);
}

TEST(GossipAddress, host_and_port_are_read_and_everything_else_is_refused) {
  EXPECT_EQ(parse_gossip_address("host:5")->text(), "host:5");
  EXPECT_EQ(parse_gossip_address("tcp://10.0.0.1:5670")->text(), "10.0.0.1:5670");
  for (const char* wrong : {"", "host", "host:", ":5", "host:0", "host:65536", "host:5x",
                            "udp://host:5", "a b:5", "::1:5"}) {
    EXPECT_TRUE(parse_gossip_address(wrong).has_error()) << wrong;
  }
}

}  // namespace
}  // namespace dockherd::bus
