#include "agent/network/mesh_linker.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>

#include "agent/network/link_socket.hpp"
#include "base/task_group.hpp"
#include "trust/tunnel_keys.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds mesh_told_again{2};

asio::awaitable<void> ask_once(LinkPort& links, net::NetRequest request,
                               Result<LinkAnswer>& answer) {
  answer = co_await links.ask(std::move(request));
}

}  // namespace

net::SetMesh mesh_of(const config::AgentConfig& config, const config::TunnelHosts& hosts) {
  net::SetMesh mesh;
  mesh.port = config.network_port;
  mesh.private_key = trust::tunnel_keys_of(config.keys.front(), config.hostname).private_key;
  mesh.inside = asio::ip::make_address(config::tunnel_address_of(config.hostname));
  for (const auto& [name, address] : hosts) {
    if (name == config.hostname || mesh.hosts.size() == net::most_linked_hosts) continue;
    net::MeshHost& host = mesh.hosts.emplace_back();
    host.inside = asio::ip::make_address(config::tunnel_address_of(name));
    for (const trust::HerdKey& key : config.keys)
      host.keys.push_back(trust::tunnel_keys_of(key, name).public_key);
    host.outside = net::plain_address(address);
  }
  std::ranges::stable_sort(mesh.hosts, {}, [](const net::MeshHost& host) {
    return !host.outside ? 2 : is_public_address(host.outside->to_string()) ? 0 : 1;
  });
  return mesh;
}

Result<void> MeshLinker::open() const {
  asio::io_context io(1);
  SystemClock clock;
  LinkSocket links(io.get_executor(), clock, config_.network_socket);
  Result<LinkAnswer> answer = Error();
  TaskGroup tasks(io.get_executor(), null_logger());
  tasks.spawn("tunnel", ask_once(links, wanted_, answer));
  io.run();
  if (answer) return {};
  return Error(errc::bad_config, "the tunnel cannot be opened: " + answer.error().message)
      .at_field("tunnel");
}

asio::awaitable<void> MeshLinker::keep(LinkPort& links, Clock& clock, Logger log) {
  for (std::string last_failure;;) {
    const auto answer = co_await links.ask(net::NetRequest(wanted_));
    const std::string failure = answer ? "" : answer.error().message;
    if (std::exchange(last_failure, failure) != failure && !answer)
      log->warn("the tunnel is not up to date error={}", loggable(failure, 512));
    co_await wakeup_.wait(clock, mesh_told_again);
  }
}

void MeshLinker::set_hosts(const config::TunnelHosts& hosts) {
  wanted_ = mesh_of(config_, hosts);
  wakeup_.wake();
}

std::vector<asio::ip::address_v4> MeshLinker::addresses() const {
  std::vector<asio::ip::address_v4> all;
  all.reserve(wanted_.hosts.size());
  for (const net::MeshHost& host : wanted_.hosts) all.push_back(host.inside.to_v4());
  return all;
}

}  // namespace dockherd::agent
