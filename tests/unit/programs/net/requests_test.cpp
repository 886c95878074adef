#include "programs/net/requests.hpp"

#include <gmock/gmock.h>

namespace dockherd::net {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// The bytes from 0 to 31.
const std::string counting_key = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
const std::string docker_bridge = "br-0123456789ab";

IpAddress ip(const std::string& text) {
  return boost::asio::ip::make_address(text);
}

ConnectBridge connection() {
  return {docker_bridge, first_vni, 4789, ip("10.0.0.1"), {ip("10.0.0.2")}, {}, Unnamed::removed};
}

void check_refused(const std::vector<std::string>& requests) {
  for (const std::string& request : requests) {
    const auto decoded = decode_request(request);
    ASSERT_FALSE(decoded) << '"' << request << '"';
    EXPECT_EQ(decoded.error().code, errc::bad_request);
    EXPECT_THAT(decoded.error().message, HasSubstr("expected "));
  }
}

/// That the request is taken with each good word at the place of "*", and with none of the bad.
void check_word(const std::string& request, const std::vector<std::string>& good,
                const std::vector<std::string>& bad) {
  const std::size_t place = request.find('*');
  const auto with = [&](const std::string& word) {
    return std::string(request).replace(place, 1, word);
  };
  for (const std::string& word : good) EXPECT_TRUE(decode_request(with(word))) << with(word);
  for (const std::string& word : bad) check_refused({with(word)});
}

TEST(NetRequests, virtual_addresses_are_ipv4_and_each_has_its_targets) {
  const NetRequest request = SetVirtualAddresses{
      first_vni, {{ip("10.1.64.9"), {ip("10.1.128.2"), ip("10.1.129.2")}}, {ip("10.1.64.10")}}};
  EXPECT_EQ(decode_request(encode_request(request)).value(), request);
  check_word("virtual " + std::to_string(first_vni) + " *", {"10.1.64.9="},
             {"10.1.64.9", "fd00::1=", "10.1.64.9;flush="});
}

TEST(NetRequests, resets_name_ipv4_ends_and_sessions_name_tunnel_addresses) {
  const std::vector<NetRequest> requests{
      ResetConnections{false, {{ip("10.1.128.2")}, {ip("248.0.0.7"), 80}}},
      ResetConnections{true, {{ip("10.1.128.2")}}}, DropSession{ip("248.0.0.7")},
      ListBrokenLinks()};
  for (const NetRequest& request : requests)
    EXPECT_EQ(decode_request(encode_request(request)).value(), request);
  check_word("reset *", {"10.1.1.2:65535"}, {"10.1.1.2", "10.1.1.2:65536", "fd00::1:80", "::1"});
  check_word("drop-session *", {"248.0.0.7"}, {"10.0.0.7"});
}

TEST(NetRequests, read_the_same_as_they_were_written) {
  ConnectBridge lone = connection();
  lone.others.clear();
  ConnectBridge many = connection();
  many.vni = last_vni;
  many.port = last_link_port;
  many.others = {ip("10.0.0.2"), ip("192.168.7.8")};
  many.gone = {ip("10.0.0.9"), ip("10.0.0.10")};
  many.unnamed = Unnamed::kept;
  ConnectBridge inside = connection();
  inside.self = ip("fd64:6f63:6b68::1");
  inside.others = {ip("fd64:6f63:6b68:1:203:405:607:809")};
  inside.gone = {ip("fd64:6f63:6b68::3")};
  const std::vector<NetRequest> requests{
      connection(),
      lone,
      many,
      inside,
      Disconnect{0x80001f},
      ListConnected{},
      TakeOnlyFrom{4789, {}, Unnamed::removed},
      TakeOnlyFrom{4789, {ip("10.0.0.2"), ip("10.0.0.3")}, Unnamed::kept},
      OpenTunnel{1024},
      SetTunnelHosts{51820, {}, Unnamed::removed},
      SetTunnelHosts{51820, {{counting_key, ip("10.0.0.2")}}, Unnamed::kept},
      BindNames{false, ip("10.77.128.1")},
      BindNames{true, ip("10.77.128.1")},
      CloseToBridges{},
      CloseToBridges{{80, 65'535}, {docker_bridge}, {ip("10.0.0.2")}},
      SetMesh{7401, counting_key, ip("248.0.0.1"), {}},
      SetMesh{7401,
              counting_key,
              ip("248.0.0.1"),
              {{ip("248.0.0.2"), {counting_key, counting_key}, ip("2001:db8::2")},
               {ip("251.0.0.3"), {counting_key}}}},
      GuardPorts{7480, 7483, {{true, 53, ip("10.77.0.5"), 5353}}},
      CountDropped{7401, 7480, {5671, 7400}},
      RedirectPorts{{{false, false, 5432, 7480, true}}},
      RedirectPorts{},
      RedirectPorts{
          {{false, false, 8080, 7480}, {false, true, 80, 7481}, {true, false, 80, 1024}}}};
  for (const NetRequest& request : requests) {
    const std::string text = encode_request(request);
    const auto decoded = decode_request(text);
    ASSERT_TRUE(decoded) << text << ": " << decoded.error().message;
    EXPECT_TRUE(*decoded == request) << text;
  }
}

TEST(NetRequests, for_the_tunnel_route_only_its_own_addresses) {
  const std::string mesh = "mesh 7401 " + counting_key + " ";
  check_word(mesh + "*", {"248.0.0.1"}, {"10.0.0.1", "0.0.0.0", "252.0.0.1", "fd64:6f63:6b68::1"});
  check_word(mesh + "248.0.0.1 *," + counting_key, {"248.0.0.2"}, {"8.8.8.8", ""});
  check_word(mesh + "248.0.0.1 248.0.0.2," + counting_key + "@*", {"203.0.113.1", "2001:db8::1"},
             {"127.0.0.1", "248.0.0.3", "224.0.0.1", "example.org"});
  check_refused({"mesh 7401 nokey 248.0.0.1", mesh + "248.0.0.1 248.0.0.2", "guard 7483 7480",
                 "guard 7480 7483 tcp:80:10.0.0.1", "guard 7480 7483 tcp:80:;:80",
                 "dropped 7401 7480 22"});
}

TEST(NetRequests, for_the_largest_herd_are_short_enough) {
  ConnectBridge connect = connection();
  SetTunnelHosts tunnel{last_link_port, {}, Unnamed::kept};
  connect.self = ip("fd64:6f63:6b68::1");
  connect.others.assign(most_linked_hosts, ip("fd64:6f63:6b68:1111:2222:3333:4444:5555"));
  connect.gone = connect.others;
  tunnel.hosts.assign(most_linked_hosts, {counting_key, ip("192.168.100.100")});
  for (const NetRequest& request : {NetRequest(connect), NetRequest(tunnel)}) {
    const std::string text = encode_request(request);
    EXPECT_LE(text.size(), longest_request);
    EXPECT_TRUE(decode_request(text));
    const std::string last = text.substr(text.rfind(' '));
    check_refused({text + last});
  }
  check_refused({encode_request(TakeOnlyFrom{
      4789, std::vector<IpAddress>(most_linked_hosts + 1, ip("10.0.0.2")), Unnamed::removed})});
}

TEST(NetRequests, are_about_bridges_of_dockers_networks_only) {
  check_word("connect * 8388608 4789 10.0.0.1", {docker_bridge},
             {"docker0", "eth0", "br-0123456789a", "br-0123456789abc", "br-0123456789AB",
              "br-0123456789ag", "br-../../../..", "dv800000", "dockherd0", ""});
}

TEST(NetRequests, are_about_the_herds_own_vnis_only) {
  const std::vector<std::string> bad{
      "8388607",  "16777216", "0",         "4096", "-8388608",
      "+8388608", "0x800000", "8388608.0", "",     "99999999999999999999"};
  check_word("connect br-0123456789ab * 4789 10.0.0.1", {"8388608", "16777215"}, bad);
  check_word("disconnect *", {"8388608", "16777215"}, bad);
}

TEST(NetRequests, are_about_ports_that_programs_may_have) {
  const std::vector<std::string> good{"1024", "4789", "65534"};
  const std::vector<std::string> bad{"0",     "53", "1023", "65535", "65536",
                                     "70000", "-1", "http", ""};
  for (const char* request : {"connect br-0123456789ab 8388608 * 10.0.0.1", "only-from *",
                              "tunnel *", "tunnel-hosts *"}) {
    check_word(request, good, bad);
  }
}

TEST(NetRequests, are_about_addresses_of_single_hosts) {
  const std::vector<std::string> good{"10.0.0.2", "172.16.0.1", "192.168.1.1", "203.0.113.7"};
  const std::vector<std::string> bad{"0.0.0.0",           "0.1.2.3",     "127.0.0.1",
                                     "127.1.2.3",         "224.0.0.1",   "240.0.0.1",
                                     "255.255.255.255",   "10.0.0",      "10.0.0.256",
                                     "10.0.0.2/32",       "::",          "::1",
                                     "ff02::1",           "fe80::1",     "fd00::1",
                                     "localhost",         "2001:db8::1", "::ffff:10.0.0.2",
                                     "fd64:6f63:6b69::1", "--10.0.0.2"};
  for (const char* request :
       {"connect br-0123456789ab 8388608 4789 *", "connect br-0123456789ab 8388608 4789 10.0.0.1 *",
        "connect br-0123456789ab 8388608 4789 10.0.0.1 -*", "only-from 4789 *", "names udp *"}) {
    check_word(request, good, bad);
  }
  check_word("tunnel-hosts 51820 " + counting_key + "@*", good, bad);
}

TEST(NetRequests, connect_a_host_with_others_of_its_kind) {
  const std::string request = "connect br-0123456789ab 8388608 4789 ";
  check_word(request + "10.0.0.1 10.0.0.2 *", {"10.0.0.3", "-10.0.0.3"},
             {"10.0.0.1", "-10.0.0.1", "fd64:6f63:6b68::2", "-fd64:6f63:6b68::2"});
  check_word(request + "fd64:6f63:6b68::1 *", {"fd64:6f63:6b68::2", "-fd64:6f63:6b68:ff::2"},
             {"fd64:6f63:6b68::1", "fd64:6f63:6b68:0::1", "10.0.0.1", "-10.0.0.1"});
}

TEST(NetRequests, about_ways_between_hosts_have_ipv4_addresses) {
  const std::string inside = "fd64:6f63:6b68::2";
  ASSERT_TRUE(decode_request("connect br-0123456789ab 8388608 4789 " + inside));
  check_refused({"only-from 4789 " + inside, "names udp " + inside,
                 "tunnel-hosts 51820 " + counting_key + "@" + inside});
}

TEST(NetRequests, lead_the_tunnel_to_hosts_with_keys) {
  check_word("tunnel-hosts 51820 *@10.0.0.2", {counting_key},
             {"", "x", counting_key + "=", counting_key.substr(1), counting_key + "@10.0.0.3"});
  check_refused({"tunnel-hosts 51820 " + counting_key, "tunnel-hosts 51820 10.0.0.2"});
}

TEST(NetRequests, close_ports_to_dockers_bridges_only) {
  check_word("close 8080 * 10.0.0.2", {docker_bridge, "1", "10.0.0.3"},
             {"", "0", "65536", "eth0", "br-0", "127.0.0.1", "fd64:6f63:6b68::1", "br-*"});
}

TEST(NetRequests, redirect_each_port_once_to_one_without_privileges) {
  check_word("redirect *",
             {"tcp:1:1024", "tcp6:80:7481", "udp6:53:7480:published", "udp:65535:65535",
              "tcp:53:7480 udp:53:7480"},
             {"", "tcp", "tcp:80", "tcp:80:", "tcp:0:7480", "tcp:65536:7480", "tcp:80:1023",
              "tcp:80:65536", "sctp:80:7480", "udp4:80:7480", "tcp:80:7480:1", "tcp:-80:7480",
              "tcp:80:7480 tcp6:80:7481"});
  RedirectPorts many;
  for (std::uint16_t port = 1; port <= most_redirects; ++port) {
    many.ports.push_back({false, true, port, 65'535});
  }
  const std::string text = encode_request(many);
  EXPECT_TRUE(decode_request(text));
  EXPECT_LT(text.size(), longest_request);
  check_refused({text + " tcp:60000:7480"});
}

TEST(NetRequests, of_other_words_are_refused) {
  check_refused(
      {"", " ", "x", "LIST", "lists", " list", "list x", "list  ", "list\n", "-also", "list-also",
       "names-also udp 10.0.0.1", "tunnel-also 4789", "disconnect-also 8388608",
       "connect-also-also br-0123456789ab 8388608 4789 10.0.0.1", std::string("list\0", 5)});
  check_refused({"connect", "connect br-0123456789ab", "connect br-0123456789ab 8388608",
                 "connect br-0123456789ab 8388608 4789", "disconnect", "only-from", "tunnel",
                 "tunnel-hosts", "names", "names udp", "names sctp 10.0.0.1", "names 10.0.0.1"});
  check_refused({"disconnect 8388608 8388609", "tunnel 4789 4790", "names udp 10.0.0.1 10.0.0.2"});
  check_refused({"connect  br-0123456789ab 8388608 4789 10.0.0.1",
                 "connect br-0123456789ab 8388608 4789 10.0.0.1  10.0.0.2", "disconnect  8388608",
                 "only-from 4789  10.0.0.2", "names  udp 10.0.0.1"});
}

TEST(NetAnswers, read_the_same_as_they_were_written) {
  const auto decoded = decode_answer(encode_answer(std::vector<std::string>{"8388608", "8388609"}));
  ASSERT_TRUE(decoded);
  EXPECT_THAT(*decoded, ElementsAre("8388608", "8388609"));
  EXPECT_TRUE(decode_answer(encode_answer(std::vector<std::string>()))->empty());
  const auto failed = decode_answer(encode_answer(Error(errc::internal, "no such bridge: br-0")));
  EXPECT_EQ(failed.error().code, errc::declined);
  EXPECT_EQ(failed.error().message, "no such bridge: br-0");
}

TEST(NetAnswers, that_are_not_understood_are_errors) {
  for (const char* text : {"", " ", "no", "OK", "okay"}) {
    EXPECT_EQ(decode_answer(text).error().message, "an answer that is not understood") << text;
  }
  EXPECT_EQ(decode_answer("error").error().message, "");
}

TEST(RateRequests, have_numbers_and_addresses_only) {
  const std::string text = "rates 8000 10.0.0.2 fd00::2 1000 10.0.0.3";
  EXPECT_EQ(encode_request(decode_request(text).value()), text);
  for (const char* wrong :
       {"rates 10.0.0.2", "rates 0", "rates 1 fe80::1%lo", "rates 1 10.0.0.2;flush"})
    EXPECT_FALSE(decode_request(wrong)) << wrong;
}

}  // namespace
}  // namespace dockherd::net
