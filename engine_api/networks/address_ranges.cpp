#include "engine_api/networks/address_ranges.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

#include "base/fnv1a.hpp"

namespace dockherd::engine_api {

namespace {

using Address = boost::asio::ip::address_v4;

/// Private addresses (RFC 1918), and how long the prefix of a network's subnet is there.
struct Pool {
  std::uint32_t first;
  int prefix;
  int subnet_prefix;
};
constexpr std::array<Pool, 3> private_pools{{
    {0x0a000000, 8, 16},   // 10.0.0.0
    {0xac100000, 12, 16},  // 172.16.0.0
    {0xc0a80000, 16, 18},  // 192.168.0.0
}};

/// A bridge has at most 1023 ports.
constexpr int largest_range = 22;
constexpr int large_subnet = 20;
constexpr std::size_t fewest_hosts = 4;
/// The range's first address is left out, the second is the gateway: two containers.
constexpr int smallest_range = 30;

std::uint64_t spread(std::string_view text) {
  return mixed(fnv1a(fnv1a_start, text));
}

bool is_free(const Subnet& wanted, const std::vector<Subnet>& taken) {
  return std::ranges::none_of(taken,
                              [&wanted](const Subnet& other) { return overlap(wanted, other); });
}

/// The block of that number among those of one size in a larger one.
Subnet subnet_at(std::uint32_t first, int prefix, std::uint64_t number) {
  return {Address(first + static_cast<std::uint32_t>(number << (32 - prefix))),
          static_cast<unsigned short>(prefix)};
}

/// Looks at `count` numbers from `begin` on, first at the one that belongs to the name.
template <typename Try>
std::optional<Subnet> first_that_fits(std::uint64_t begin, std::uint64_t count,
                                      std::string_view name, Try fits) {
  const std::uint64_t start = count == 0 ? 0 : spread(name) % count;
  for (std::uint64_t i = 0; i < count; ++i) {
    if (auto found = fits(begin + (start + i) % count)) return found;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Subnet> parse_subnet(std::string_view text) {
  boost::system::error_code wrong;
  const auto subnet = boost::asio::ip::make_network_v4(text, wrong);
  if (wrong) return std::nullopt;
  return subnet.canonical();
}

bool overlap(const Subnet& one, const Subnet& other) {
  const unsigned short shorter = std::min(one.prefix_length(), other.prefix_length());
  return Subnet(one.address(), shorter).canonical() == Subnet(other.address(), shorter).canonical();
}

std::optional<Subnet> choose_subnet(std::string_view network, const std::vector<Subnet>& taken) {
  for (const Pool& pool : private_pools) {
    const std::uint64_t count = 1ULL << (pool.subnet_prefix - pool.prefix);
    auto found = first_that_fits(0, count, network, [&](std::uint64_t number) {
      const Subnet subnet = subnet_at(pool.first, pool.subnet_prefix, number);
      return is_free(subnet, taken) ? std::optional(subnet) : std::nullopt;
    });
    if (found) return found;
  }
  return std::nullopt;
}

std::optional<Subnet> choose_range(const Subnet& subnet, const std::vector<Subnet>& taken,
                                   std::size_t hosts, std::string_view host) {
  const int whole = subnet.prefix_length();
  // With twice as many ranges as hosts half of the subnet stays free. A herd may grow, and then the
  // first hosts should not have taken too much: large subnets can afford to give less.
  const std::size_t spare = whole <= large_subnet ? 4 : 2;
  const auto ranges = spare * std::bit_ceil(std::max(hosts, fewest_hosts));
  const int wanted = whole + std::countr_zero(ranges);
  if (whole >= smallest_range || hosts > 1ULL << (smallest_range - whole)) return std::nullopt;
  const std::uint32_t first = subnet.canonical().address().to_uint();
  for (int prefix = std::clamp(wanted, largest_range, smallest_range); prefix <= smallest_range;
       ++prefix) {
    const std::uint64_t count = 1ULL << (prefix - whole);
    const auto fits = [&](std::uint64_t number) {
      const Subnet range = subnet_at(first, prefix, number);
      return is_free(range, taken) ? std::optional(range) : std::nullopt;
    };
    if (auto found = first_that_fits(count / 2, count / 2 - 1, host, fits)) return found;
    // Number 0 has the subnet's first addresses.
    if (auto found = first_that_fits(1, std::max<std::uint64_t>(count / 2, 1) - 1, host, fits)) {
      return found;
    }
    if (auto last = fits(count - 1)) return last;
  }
  return std::nullopt;
}

}  // namespace dockherd::engine_api
