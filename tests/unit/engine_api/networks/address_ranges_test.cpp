#include "engine_api/networks/address_ranges.hpp"

#include <gmock/gmock.h>

#include <set>
#include <string>

#include "tests/unit/engine_api/networks/subnet.hpp"

namespace dockherd::engine_api {
namespace {

using testing::AllOf;
using testing::Ge;
using testing::Lt;

std::uint64_t begin_of(const Subnet& range) {
  return range.address().to_uint();
}

std::uint64_t end_of(const Subnet& range) {
  return begin_of(range) + (1ULL << (32 - range.prefix_length()));
}

/// The ranges of hosts that join one after the other, until there is no room for the next.
std::vector<Subnet> ranges_of_joining_hosts(const Subnet& within, std::size_t most) {
  std::vector<Subnet> ranges;
  while (ranges.size() < most) {
    const std::size_t hosts = ranges.size() + 1;
    const auto range = choose_range(within, ranges, hosts, "host" + std::to_string(hosts));
    if (!range) break;
    ranges.push_back(*range);
  }
  return ranges;
}

/// That a range is in the subnet behind its first address, and shares nothing with those before.
void check_range(const Subnet& within, const Subnet& range, const std::vector<Subnet>& before) {
  EXPECT_THAT(begin_of(range), AllOf(Ge(begin_of(within) + 1), Lt(end_of(within)))) << range;
  EXPECT_LE(end_of(range), end_of(within)) << range;
  for (const Subnet& other : before) {
    const bool is_apart = end_of(range) <= begin_of(other) || end_of(other) <= begin_of(range);
    if (!is_apart) ADD_FAILURE() << range << " and " << other;
  }
}

/// That the first half is free as long as the second has room before its last range.
void check_first_half(const Subnet& within, const std::vector<Subnet>& ranges) {
  const std::uint64_t middle = (begin_of(within) + end_of(within)) / 2;
  std::uint64_t room = end_of(within) - middle;
  for (const Subnet& range : ranges) {
    if (begin_of(range) >= middle) {
      room -= end_of(range) - begin_of(range);
    } else {
      EXPECT_LE(room, end_of(range) - begin_of(range)) << range;
    }
  }
}

TEST(ParseSubnet, takes_ipv4_subnets_only) {
  EXPECT_EQ(subnet("10.77.0.0/16").to_string(), "10.77.0.0/16");
  EXPECT_EQ(subnet("10.77.5.1/16").to_string(), "10.77.0.0/16") << "an address in it will do";
  EXPECT_EQ(subnet("0.0.0.0/0").prefix_length(), 0);
  for (const char* wrong : {"", "/", "/16", "10.77.0.0", "10.77.0.0/", "10.77.0.0/33",
                            "10.77.0.0/-1", "10.77.0/16", "10.77.0.0/16 ", "fd00::/64", "x/16"}) {
    EXPECT_FALSE(parse_subnet(wrong)) << wrong;
  }
}

TEST(Overlap, subnets_do_when_one_is_in_the_other) {
  const struct {
    const char* one;
    const char* other;
    bool do_overlap;
  } cases[] = {
      {"10.0.0.0/8", "10.77.0.0/16", true},       {"10.77.0.0/16", "10.77.0.0/16", true},
      {"10.77.255.255/32", "10.77.0.0/16", true}, {"0.0.0.0/0", "192.168.1.0/24", true},
      {"10.77.0.0/16", "10.78.0.0/16", false},    {"10.77.0.0/17", "10.77.128.0/17", false},
      {"10.76.0.0/15", "10.78.0.0/24", false},
  };
  for (const auto& one : cases) {
    EXPECT_EQ(overlap(subnet(one.one), subnet(one.other)), one.do_overlap) << one.one;
    EXPECT_EQ(overlap(subnet(one.other), subnet(one.one)), one.do_overlap) << one.other;
  }
}

TEST(ChooseSubnet, a_hundred_networks_get_private_ones_of_their_own) {
  std::vector<Subnet> taken{subnet("10.0.0.0/9"), subnet("192.168.1.0/24")};
  for (int i = 0; i < 100; ++i) {
    const auto chosen = choose_subnet("network" + std::to_string(i), taken);
    ASSERT_TRUE(chosen);
    EXPECT_EQ(chosen->prefix_length(), 16);
    EXPECT_TRUE(overlap(*chosen, subnet("10.0.0.0/8")));
    for (const Subnet& other : taken) EXPECT_FALSE(overlap(*chosen, other)) << other;
    taken.push_back(*chosen);
  }
}

TEST(ChooseSubnet, networks_that_do_not_know_of_each_other_mostly_get_different_ones) {
  std::set<std::string> chosen;
  for (int i = 0; i < 20; ++i) {
    chosen.insert(choose_subnet("network" + std::to_string(i), {})->to_string());
  }
  EXPECT_GE(chosen.size(), 17u);
  EXPECT_EQ(choose_subnet("shop_default", {}), choose_subnet("shop_default", {}));
}

TEST(ChooseSubnet, takes_other_private_addresses_when_the_first_are_all_taken) {
  std::vector<Subnet> taken{subnet("10.0.0.0/8")};
  EXPECT_TRUE(overlap(*choose_subnet("shop", taken), subnet("172.16.0.0/12")));
  taken.push_back(subnet("172.16.0.0/12"));
  const auto last = choose_subnet("shop", taken);
  EXPECT_TRUE(overlap(*last, subnet("192.168.0.0/16")));
  EXPECT_EQ(last->prefix_length(), 18);
  taken.push_back(subnet("192.168.0.0/16"));
  EXPECT_FALSE(choose_subnet("shop", taken));
  EXPECT_FALSE(choose_subnet("shop", {subnet("0.0.0.0/0")}));
}

TEST(ChooseRange, hosts_that_join_one_after_the_other_get_ranges_of_their_own) {
  for (int prefix = 16; prefix <= 26; ++prefix) {
    const Subnet within = subnet("10.77.0.0/" + std::to_string(prefix));
    const std::vector<Subnet> ranges = ranges_of_joining_hosts(within, 300);
    EXPECT_GE(ranges.size(), 4u) << within;
    std::vector<Subnet> before;
    for (const Subnet& range : ranges) {
      check_range(within, range, before);
      before.push_back(range);
    }
    check_first_half(within, ranges);
  }
}

TEST(ChooseRange, hosts_that_are_there_from_the_beginning_all_get_one) {
  for (const int prefix : {16, 21}) {
    for (const std::size_t hosts : {1u, 2u, 3u, 10u, 100u, 256u}) {
      const Subnet within = subnet("172.20.0.0/" + std::to_string(prefix));
      std::vector<Subnet> ranges;
      ranges.reserve(hosts);
      for (std::size_t host = 0; host < hosts; ++host) {
        const auto range = choose_range(within, ranges, hosts, "host" + std::to_string(host));
        ASSERT_TRUE(range) << within << " for " << hosts;
        check_range(within, *range, ranges);
        ranges.push_back(*range);
      }
      check_first_half(within, ranges);
    }
  }
}

TEST(ChooseRange, a_small_subnet_is_full_at_some_point) {
  const Subnet small = subnet("10.77.0.0/28");
  EXPECT_EQ(ranges_of_joining_hosts(small, 300).size(), 3u);
  EXPECT_FALSE(choose_range(small, {}, 300, "host"));
  EXPECT_FALSE(choose_range(small, {small}, 1, "host"));
  for (const char* tiny : {"10.77.0.0/30", "10.77.0.0/31", "10.77.0.0/32"}) {
    EXPECT_FALSE(choose_range(subnet(tiny), {}, 1, "host")) << tiny;
  }
}

TEST(ChooseRange, a_host_gets_the_same_one_whenever_it_is_free) {
  const Subnet within = subnet("10.77.0.0/16");
  const auto range = choose_range(within, {}, 3, "h1");
  ASSERT_TRUE(range);
  EXPECT_EQ(choose_range(within, {subnet("10.78.0.0/16")}, 4, "h1"), range);
  EXPECT_NE(choose_range(within, {Subnet(range->address(), 32)}, 3, "h1"), range);
}

TEST(ChooseRange, hosts_that_do_not_know_of_each_other_mostly_get_different_ones) {
  std::set<std::string> chosen;
  for (int i = 0; i < 4; ++i) {
    const auto range = choose_range(subnet("10.77.0.0/16"), {}, 4, "host" + std::to_string(i));
    chosen.insert(range->to_string());
  }
  EXPECT_GE(chosen.size(), 3u);
}

}  // namespace
}  // namespace dockherd::engine_api
