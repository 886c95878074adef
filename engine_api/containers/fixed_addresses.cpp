#include "engine_api/containers/fixed_addresses.hpp"

#include "base/json_path.hpp"
#include "base/object_text.hpp"
#include "engine_api/networks/borrowed_address.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "engine_api/networks/network_span.hpp"

namespace dockherd::engine_api {

std::map<std::string, std::string> fixed_addresses(const json& body) {
  std::map<std::string, std::string> addresses;
  for (const auto& [network, endpoint] : endpoints_in_create(body).items()) {
    const std::string address = address_set_in(endpoint);
    if (!address.empty()) addresses.emplace(network, address);
  }
  return addresses;
}

asio::awaitable<std::map<std::string, std::string>> hosts_of_addresses(
    ApiContext& context, std::map<std::string, std::string> addresses) {
  std::map<std::string, std::string> hosts;
  for (const auto& [network, address] : addresses) {
    const auto wanted = parse_subnet(address + "/32");
    const NetworkSearch search = co_await find_network(context, network, Query());
    for (const HostAnswer& answer : search.answers) {
      const auto inspection = ObjectText::sliced(answer.body);
      const auto span = inspection ? span_in(inspection->find("Labels")) : std::nullopt;
      if (!span || !wanted) continue;
      for (const auto& [host, range] : span->ranges) {
        if (overlap(range, *wanted)) hosts.emplace(address, host);
      }
    }
  }
  co_return hosts;
}

}  // namespace dockherd::engine_api
