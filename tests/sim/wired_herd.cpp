#include "tests/sim/wired_herd.hpp"

#include <boost/asio/co_spawn.hpp>

#include "agent/store/label_store.hpp"
#include "tests/sim/seeds.hpp"

namespace dockherd::sim {

namespace {

class SimCaller final : public engine_api::NodeCaller {
 public:
  SimCaller(WiredHerd& world, SimHost& own) : world_(world), own_(own) {}

  asio::awaitable<Result<http::WholeResponse>> call(engine_api::HerdNode node,
                                                    engine_api::NodeCall request,
                                                    TimePoint) override {
    SimHost& host = world_.host(node.view.name);
    co_await travel();
    if (!gets_through(host)) co_return Error(errc::not_sent, "no connection");
    const fakes::DockerResponse answer = answer_of(host, request);
    world_.time.touch_all();
    co_await travel();
    if (!gets_through(host)) co_return Error(errc::peer_lost, "the connection broke");
    http::WholeResponse response{answer.status, {}, answer.body};
    co_return response;
  }

 private:
  asio::awaitable<void> travel() {
    return own_.process().clock().sleep_until(
        world_.time.now() + std::chrono::milliseconds(world_.random.between(1, 100)));
  }

  bool gets_through(SimHost& host) {
    return host.alive() && !host.frozen() && host.daemon_up() &&
           !world_.network.is_cut(own_.number(), host.number()) &&
           !world_.random.chance(world_.loss);
  }

  fakes::DockerResponse answer_of(SimHost& host, const engine_api::NodeCall& request) {
    const std::string& target = request.target;
    if (target.ends_with("/changes")) return {200, "null"};
    if (target.find("/archive") != target.npos || target.find("/logs") != target.npos)
      return {200, ""};
    if (target.starts_with("/images/create?fromSrc")) {
      host.daemon().add_image(target.substr(target.rfind('=') + 1));
      return {200, ""};
    }
    if (!target.starts_with("/volumes"))
      return host.daemon().handle(request.method, target, request.body,
                                  own_.process().clock().wall_now());
    auto& volumes = world_.volumes[host.hostname()];
    const std::string name = target.substr(target.rfind('/') + 1);
    if (request.method == "DELETE" && world_.on_volume_removed)
      world_.on_volume_removed(host, name);
    if (request.method == "DELETE") return {volumes.erase(name) > 0 ? 204 : 404, ""};
    if (request.method == "POST") {
      json volume = json::parse(request.body);
      if (world_.refused_volumes.contains(volume.at("Name")))
        return {500, R"({"message": "no space left on device"})"};
      volume.emplace("Driver", "local");
      if (const auto entry = entry_in(agent::stored_replicas, volume))
        host.state.on_write(entry->name, entry->text);
      volumes.emplace(volume.at("Name"), volume);
      return {201, request.body};
    }
    if (target.starts_with("/volumes/"))
      return volumes.contains(name) ? fakes::DockerResponse{200, volumes[name].dump()}
                                    : fakes::DockerResponse{404, "{}"};
    json list = json::array();
    for (const auto& [each, volume] : volumes) list.push_back(volume);
    return {200, json{{"Volumes", list}}.dump()};
  }

  WiredHerd& world_;
  SimHost& own_;
};

asio::awaitable<void> execute_as_admin(agent::Node& node, std::string action,
                                       std::shared_ptr<json> answer) {
  const http_api::Caller admin;
  const auto reply = co_await node.execute_action(std::move(action), admin);
  *answer = json::parse(reply.body);
}

}  // namespace

WiredHerd::WiredHerd(std::uint64_t seed) : random(seed) {
  LogSettings logging;
  logging.level = number_from_environment("DOCKHERD_SIM_TRACE", 0) != 0 ? "debug" : "off";
  configure_logging(logging).value();
}

void WiredHerd::add_host(const std::function<void(agent::NodeSettings&)>& change_settings) {
  hosts.push_back(std::make_unique<SimHost>(
      time, network, static_cast<fakes::Host>(hosts.size() + 1), random.draw()));
  links.emplace_back();
  SimHost& added = *hosts.back();
  added.daemon().add_image("shop:2");
  added.daemon().set_networks("[]");
  added.state.on_write = [this, &added](const std::string& name, const std::string& text) {
    if (on_replica && name.starts_with(agent::stored_replicas.prefix))
      on_replica(added, json::parse(text));
  };
  added.change_ports =
      [this, &added, caller = std::make_shared<SimCaller>(*this, added)](agent::NodePorts& ports) {
        ports.caller = caller.get();
        ports.links = &links.at(added.number() - 1u);
        ports.relay = &relay;
        if (change_ports) change_ports(added, ports);
      };
  added.change_settings = [change_settings, &added](agent::NodeSettings& settings) {
    settings.link_address = "10.0.0." + std::to_string(added.number());
    if (change_settings) change_settings(settings);
  };
  added.start_agent();
}

void WiredHerd::trace(const std::string& text) const {
  get_logger("sim")->debug("{:.3f} {}", std::chrono::duration<double>(time.elapsed()).count(),
                           text);
}

SimHost& WiredHerd::host(const std::string& name) {
  return **std::find_if(hosts.begin(), hosts.end(),
                        [&name](const auto& each) { return each->hostname() == name; });
}

std::shared_ptr<const json> WiredHerd::send(SimHost& host, const json& action) {
  auto answer = std::make_shared<json>();
  asio::co_spawn(host.process().executor(),
                 execute_as_admin(host.process().node(), action.dump(), answer),
                 [](const std::exception_ptr& failure) {
                   if (failure) std::rethrow_exception(failure);
                 });
  time.touch_all();
  return answer;
}

json WiredHerd::ask(SimHost& host, const json& action) {
  const auto answer = send(host, action);
  time.run_until([&] { return !answer->is_null(); }, time.now() + std::chrono::seconds(200));
  return *answer;
}

void WiredHerd::break_something() {
  SimHost &host = any_host(), &other = any_host();
  const int kind = random.between(1, 4);
  trace(fmt::format("breakage {} of {} and {}", kind, host.hostname(), other.hostname()));
  if (kind <= 2) host.end_agent(kind == 1 ? Ending::killed : Ending::power_off);
  if (kind == 3) host.set_daemon_up(false);
  if (kind == 4 && &host != &other) {
    network.cut(host.number(), other.number());
    network.cut(other.number(), host.number());
  }
}

void WiredHerd::heal() {
  trace("all is healed");
  network.heal_all();
  for (const auto& each : hosts) {
    if (gone_for_good.contains(each->hostname())) continue;
    if (!each->daemon_up()) each->set_daemon_up(true);
    if (each->frozen()) each->set_frozen(false);
    if (!each->alive()) each->start_agent();
  }
}

void WiredHerd::split() {
  split(std::set{any_host().hostname(), any_host().hostname()});
}

void WiredHerd::split(const std::set<std::string>& side) {
  trace("cut off: " + json(side).dump());
  for (const auto& one : hosts) {
    for (const auto& other : hosts) {
      if (side.contains(one->hostname()) != side.contains(other->hostname()))
        network.cut(one->number(), other->number());
    }
  }
}

}  // namespace dockherd::sim
