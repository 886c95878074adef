#include "engine_api/networks/borrowed_address.hpp"

#include <algorithm>

#include "engine_api/networks/asked.hpp"

namespace dockherd::engine_api {

std::string address_set_in(const json& endpoint) {
  return text_at(endpoint, {"IPAMConfig", "IPv4Address"});
}

bool is_borrowed(const json& endpoint) {
  return member_at(endpoint, {"DriverOpts"}).contains(borrowed_option);
}

void set_borrowed(json& endpoint, const std::string& address) {
  made_object(endpoint, "IPAMConfig")["IPv4Address"] = address;
  made_object(endpoint, "DriverOpts")[borrowed_option] = "true";
}

void drop_borrowed(json& endpoint) {
  if (!is_borrowed(endpoint)) return;
  for (const auto& [outer, key] :
       {std::pair("IPAMConfig", "IPv4Address"), {"DriverOpts", borrowed_option}}) {
    json& member = made_object(endpoint, outer);
    member.erase(key);
    if (member.empty()) member = json();
  }
}

bool is_in_subnet(const Subnet& subnet, const std::string& address) {
  const auto one = parse_subnet(address + "/32");
  return one && overlap(subnet, *one);
}

std::string common_beginning(const Subnet& subnet) {
  std::string text;
  const auto bytes = subnet.address().to_bytes();
  for (std::size_t i = 0; i < std::min<std::size_t>(subnet.prefix_length() / 8, 3); ++i)
    text += std::to_string(bytes.at(i)) + ".";
  return text;
}

std::size_t capacity_of(const Subnet& range) {
  // Its first address and the gateway; its last may be the subnet's broadcast address.
  constexpr std::size_t reserved = 3;
  return std::max(std::size_t{1} << (32 - range.prefix_length()), reserved) - reserved;
}

std::vector<std::string> free_addresses(const NetworkSpan& span, const std::set<std::string>& taken,
                                        std::size_t most) {
  std::vector<std::string> found;
  auto room = address_room_of(span);
  if (!room) return found;
  std::vector<Subnet> ranges;
  for (const auto& [host, range] : span.ranges) {
    ranges.push_back(range);
    // Its daemon keeps the first address, and the second is the host's gateway.
    room->taken.emplace_back(range.canonical().address(), static_cast<unsigned short>(31));
  }
  const auto is_in_any = [](const std::vector<Subnet>& subnets, const Subnet& one) {
    return std::ranges::find_if(subnets, [&one](const Subnet& each) { return overlap(each, one); });
  };
  const std::uint32_t first = room->within.canonical().address().to_uint();
  const std::uint32_t end = room->within.broadcast().to_uint();
  const std::uint32_t edge = (end - first) / 8;
  struct Group {
    std::uint32_t above, below;
    bool in_ranges;
  };
  for (const auto& [above, below, in_ranges] :
       {Group{first + edge, end - edge, false}, Group{first, first + edge + 1, false},
        Group{first, end - edge, true}, Group{first, end, false}, Group{first, end, true}}) {
    if (!found.empty()) break;
    for (std::uint32_t number = below - 1; number > above && found.size() < most; --number) {
      const Subnet one(boost::asio::ip::address_v4(number), 32);
      const auto range = is_in_any(ranges, one);
      if (range != ranges.end() && !in_ranges)
        number = std::max(range->canonical().address().to_uint(), first + 1);
      if ((range != ranges.end()) != in_ranges || is_in_any(room->taken, one) != room->taken.end())
        continue;
      std::string address = one.address().to_string();
      if (!taken.contains(address)) found.push_back(std::move(address));
    }
  }
  return found;
}

}  // namespace dockherd::engine_api
