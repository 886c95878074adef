// The names and addresses that dockherd-net gives to what it makes.
#include <gtest/gtest.h>

#include "programs/net/requests.hpp"

namespace dockherd::net {
namespace {

/// The bytes from 0 to 31.
const std::string key_of_numbers = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

TEST(AddressInTunnel, is_made_of_the_key) {
  EXPECT_EQ(address_in_tunnel(key_of_numbers),
            boost::asio::ip::make_address("fd64:6f63:6b68:1:203:405:607:809"));
  EXPECT_EQ(address_in_tunnel(std::string(42, '/') + "8="),
            boost::asio::ip::make_address("fd64:6f63:6b68:ffff:ffff:ffff:ffff:ffff"));
}

TEST(AddressInTunnel, is_nothing_when_it_is_no_key) {
  std::string with_space = key_of_numbers, of_urls = key_of_numbers;
  with_space[7] = ' ';
  of_urls[7] = '_';
  const std::string beginning = key_of_numbers.substr(0, 42);
  for (const std::string& wrong :
       {std::string(), std::string(44, '='), std::string(44, 'A'), with_space, of_urls,
        key_of_numbers.substr(0, 43), key_of_numbers + "=",
        beginning + "==", beginning + "9=", " " + key_of_numbers.substr(0, 43)}) {
    EXPECT_FALSE(address_in_tunnel(wrong)) << wrong;
  }
}

TEST(VxlanName, has_the_vni_in_it) {
  EXPECT_EQ(vxlan_name(0x80001f), "dv80001f");
  for (const std::uint32_t vni : {first_vni, 0x80001fu, 0xabcdefu, last_vni}) {
    EXPECT_EQ(vni_of_vxlan(vxlan_name(vni)), vni);
  }
  for (const char* other : {"", "dv", "dv7fffff", "dv80001", "dv080001f", "dv80001g", "vx80001f",
                            "dv-80001", "dv 80001", "dockherd0", "docker0"}) {
    EXPECT_FALSE(vni_of_vxlan(other)) << other;
  }
}

}  // namespace
}  // namespace dockherd::net
