#include "engine_api/networks/borrowed_address.hpp"

#include <gmock/gmock.h>

#include "tests/unit/engine_api/networks/subnet.hpp"

namespace dockherd::engine_api {
namespace {

TEST(BorrowedAddress, is_outside_of_all_ranges_if_it_can_and_never_a_gateway) {
  NetworkSpan span;
  span.pools = json::array({{{"Subnet", "10.77.0.0/28"}, {"Gateway", "10.77.0.1"}}});
  span.ranges = {{"h1", subnet("10.77.0.4/30")}, {"h2", subnet("10.77.0.8/29")}};
  EXPECT_THAT(free_addresses(span, {"10.77.0.3"}, 99), testing::ElementsAre("10.77.0.2"));
  EXPECT_THAT(
      free_addresses(span, {"10.77.0.2", "10.77.0.3", "10.77.0.12"}, 99),
      testing::ElementsAre("10.77.0.13", "10.77.0.11", "10.77.0.10", "10.77.0.7", "10.77.0.6"));
  EXPECT_THAT(free_addresses(span, {}, 1), testing::ElementsAre("10.77.0.3"));
}

TEST(BorrowedAddress, the_end_of_a_subnet_is_given_out_last) {
  NetworkSpan span;
  span.pools = json::array({{{"Subnet", "10.77.0.0/24"}}});
  std::vector<Subnet> ranges;
  for (const char* host : {"h1", "h2", "h3", "h4"}) {
    ranges.push_back(choose_range(subnet("10.77.0.0/24"), ranges, 4, host).value_or(Subnet()));
    span.ranges[host] = ranges.back();
    EXPECT_FALSE(is_in_subnet(ranges.back(), "10.77.0.254"));
  }
  std::set<std::string> taken;
  for (std::vector<std::string> free; !(free = free_addresses(span, taken, 256)).empty();) {
    EXPECT_FALSE(taken.contains("10.77.0.254"));
    taken.insert(free.begin(), free.end());
  }
  EXPECT_EQ(taken.size(), 254u - 2 * ranges.size());
}

TEST(BorrowedAddress, is_dropped_again_but_a_users_address_is_not) {
  json endpoint{{"IPAMConfig", {{"IPv4Address", "10.77.0.9"}}}};
  drop_borrowed(endpoint);
  EXPECT_EQ(address_set_in(endpoint), "10.77.0.9");
  set_borrowed(endpoint, "10.77.0.3");
  drop_borrowed(endpoint);
  EXPECT_EQ(address_set_in(endpoint), "");
}

TEST(BorrowedAddress, a_range_is_found_by_its_whole_octets) {
  EXPECT_EQ(common_beginning(subnet("10.77.3.64/27")), "10.77.3.");
  EXPECT_EQ(common_beginning(subnet("10.77.16.0/20")), "10.77.");
}

}  // namespace
}  // namespace dockherd::engine_api
