#include "herd_api/port_target.hpp"

#include "base/address.hpp"
#include "base/split.hpp"

namespace dockherd::herd_api {

Result<PortTarget> port_target_in(const json& inspection) {
  if (member_at(inspection, {"State", "Running"}) != true)
    return Error(errc::bad_request, "the container is not running");
  PortTarget target;
  const std::string mode = text_at(inspection, {"HostConfig", "NetworkMode"});
  if (mode.starts_with("container:")) {
    target.network_container = halves_of(mode, ':').second;
    return target;
  }
  const json& networks = member_at(inspection, {"NetworkSettings", "Networks"});
  if (networks.contains("host")) target.addresses.emplace_back("127.0.0.1");
  for (const json& network : networks) {
    if (auto address = parse_ip(find_text(network, "IPAddress"), IpVersion::four))
      target.addresses.push_back(*std::move(address));
  }
  if (target.addresses.empty())
    return Error(errc::bad_request, "the container has no IPv4 address");
  return target;
}

}  // namespace dockherd::herd_api
