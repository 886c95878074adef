#include "programs/task_helper/socket_table.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "base/split.hpp"

namespace dockherd::task_helper {

namespace {

// The kernel's numbers of TCP states (include/net/tcp_states.h).
constexpr std::string_view established = "01", syn_received = "03", close_wait = "08",
                           listening = "0A";

/// An address is written as 32-bit words in the processor's order, which is little-endian on amd64
/// and arm64.
bool is_loopback(std::string_view address) {
  const bool is_ipv4 = address.size() == 8 || address.starts_with("0000000000000000FFFF0000");
  return is_ipv4 ? address.ends_with("7F") : address == "00000000000000000000000001000000";
}

}  // namespace

std::size_t clients_in(std::string_view table) {
  std::set<std::string_view> listened_on;
  std::vector<std::string_view> connected_to;
  for (const std::string_view line : split_at(table, "\n")) {
    const auto columns = split_at(line, " ");  // Number, local and remote ADDRESS:PORT, state.
    if (columns.size() < 4) continue;
    const std::string_view port = halves_of(columns[1], ':').second, state = columns[3];
    if (state == listening) listened_on.insert(port);
    if ((state == established || state == syn_received || state == close_wait) &&
        !is_loopback(halves_of(columns[2], ':').first))
      connected_to.push_back(port);
  }
  return static_cast<std::size_t>(std::ranges::count_if(
      connected_to, [&listened_on](std::string_view port) { return listened_on.contains(port); }));
}

}  // namespace dockherd::task_helper
