#include "bus/endpoint.hpp"

#include <algorithm>
#include <cctype>
#include "base/split.hpp"

namespace dockherd::bus {

namespace {

constexpr std::string_view tcp_prefix = "tcp://";

/// Takes a decimal number and the separator after it off the front; -1 when there is none such.
int take_number(std::string_view& text, char separator, int high) {
  const auto end = separator == '\0' ? text.size() : text.find(separator);
  if (end == std::string_view::npos || end == 0 || end > 5) return -1;
  const int number = number_of<int>(text.substr(0, end)).value_or(-1);
  if (number < 0 || number > high) return -1;
  text.remove_prefix(separator == '\0' ? end : end + 1);
  return number;
}

}  // namespace

bool is_usable_endpoint(std::string_view endpoint) {
  if (!endpoint.starts_with(tcp_prefix)) return false;
  std::string_view rest = endpoint.substr(tcp_prefix.size());
  const int first = take_number(rest, '.', 255);
  const int second = take_number(rest, '.', 255);
  const int third = take_number(rest, '.', 255);
  const int fourth = take_number(rest, ':', 255);
  const int port = take_number(rest, '\0', 65'535);
  // 0.x means "any" or "this network", from 224 on are multicast, reserved and broadcast. The
  // tunnel has a part of the reserved ones.
  const bool is_in_tunnel = first >= 248 && first <= 251;
  return first > 0 && (first < 224 || is_in_tunnel) && second >= 0 && third >= 0 && fourth >= 0 &&
         port > 0;
}

std::string with_address(std::string_view endpoint, std::string_view address) {
  const auto colon = endpoint.rfind(':');
  if (!endpoint.starts_with(tcp_prefix) || colon < tcp_prefix.size()) return {};
  const std::string_view name = endpoint.substr(tcp_prefix.size(), colon - tcp_prefix.size());
  const bool has_letter =
      std::ranges::any_of(name, [](unsigned char c) { return std::isalpha(c) != 0; });
  std::string made = std::string(tcp_prefix).append(address).append(endpoint.substr(colon));
  return has_letter && is_usable_endpoint(made) ? made : std::string();
}

}  // namespace dockherd::bus
