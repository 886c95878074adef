#include "cli/herd/herd_address.hpp"

#include "base/address.hpp"
#include "base/json_reader.hpp"

namespace dockherd::cli {

namespace {

constexpr std::uint16_t default_port = 8080;

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

Error no_address(std::string_view text) {
  return {errc::bad_request, "the address " + quote_json(text) +
                                 " is not understood, expected HOST:PORT, http://HOST:PORT, "
                                 "https://HOST:PORT, ssh://USER@HOST or unix:///PATH"};
}

}  // namespace

Result<HerdAddress> parse_herd_address(std::string_view text, bool tls) {
  HerdAddress address;
  if (text.starts_with("unix://")) {
    const auto path = parse_docker_address(text);
    if (!path) return no_address(text);
    address.base_url = "http://localhost";
    address.socket_path = std::string(text.substr(std::string_view("unix://").size()));
    return address;
  }
  if (text.starts_with("ssh://")) {
    auto destination = parse_ssh_destination(text);
    if (!destination) return destination.error();
    address.base_url = "http://" + HostPort{destination->host, default_port}.text();
    address.ssh = std::move(*destination);
    return address;
  }
  std::string_view rest = text;
  if (take_prefix(rest, "https://")) {
    tls = true;
  } else if (take_prefix(rest, "http://")) {
    tls = false;
  } else {
    take_prefix(rest, "tcp://");
  }
  if (rest.ends_with('/')) rest.remove_suffix(1);
  const auto host = parse_host_port(rest, default_port);
  if (!host) return no_address(text);
  address.base_url = (tls ? "https://" : "http://") + host->text();
  return address;
}

Result<std::vector<HerdAddress>> parse_herd_addresses(std::string_view text, bool tls) {
  tls = tls || text.find("https://") != text.npos;
  std::vector<HerdAddress> addresses;
  for (;;) {
    const auto comma = text.find(',');
    auto address = parse_herd_address(text.substr(0, comma), tls);
    if (!address) return address.error();
    addresses.push_back(std::move(*address));
    if (comma == std::string_view::npos) return addresses;
    text.remove_prefix(comma + 1);
  }
}

}  // namespace dockherd::cli
