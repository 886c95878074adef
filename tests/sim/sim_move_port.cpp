#include "tests/sim/sim_move_port.hpp"

namespace dockherd::sim {

namespace {

class SimMovePort final : public agent::MovePort {
 public:
  SimMovePort(MovingWorld& world, SimHost& own) : world_(world), own_(own) {}

  asio::awaitable<Result<http::WholeResponse>> call(HerdNode node, engine_api::NodeCall request,
                                                    TimePoint) override {
    SimHost& host =
        **std::find_if(world_.hosts.begin(), world_.hosts.end(),
                       [&node](const auto& each) { return each->hostname() == node.view.name; });
    co_await travel();
    if (!gets_through(host)) co_return Error(errc::not_sent, "no connection");
    const fakes::DockerResponse answer = answer_of(host, request);
    world_.time.touch_all();
    co_await travel();
    if (!gets_through(host)) co_return Error(errc::peer_lost, "the connection broke");
    http::WholeResponse response{answer.status, {}, answer.body};
    co_return response;
  }
  asio::awaitable<Result<void>> copy_image(HerdNode, HerdNode, std::string) override {
    co_return Error(errc::internal, "all hosts have all images");
  }
  asio::awaitable<Result<void>> copy_files(engine_api::FoundContainer, engine_api::FoundContainer,
                                           engine_api::TarFilter::Keeps, std::uint64_t&) override {
    co_return Error(errc::internal, "no container has files");
  }
  asio::awaitable<Result<std::shared_ptr<http::UpstreamCall>>> attach(HerdNode,
                                                                      std::string) override {
    co_return Error(errc::internal, "no container has volumes");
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
    if (request.method == "DELETE") return {volumes.erase(name) > 0 ? 204 : 404, ""};
    if (request.method == "POST") {
      const json volume = json::parse(request.body);
      volumes.emplace(volume.at("Name"), volume);
      return {201, request.body};
    }
    if (target.starts_with("/volumes/")) return {volumes.contains(name) ? 200 : 404, "{}"};
    json list = json::array();
    for (const auto& [each, volume] : volumes) list.push_back(volume);
    return {200, json{{"Volumes", list}}.dump()};
  }

  MovingWorld& world_;
  SimHost& own_;
};

}  // namespace

void MovingWorld::add_host(std::function<void(agent::NodeSettings&)> change_settings) {
  hosts.push_back(std::make_unique<SimHost>(
      time, network, static_cast<fakes::Host>(hosts.size() + 1), random.draw()));
  SimHost& host = *hosts.back();
  ports.push_back(std::make_unique<SimMovePort>(*this, host));
  host.daemon().add_image("shop:2");
  host.equip = [this, port = ports.back().get()](agent::Node& node) {
    node.move_by(*port, nullptr);
    if (work != nullptr) node.work_by(*work);
  };
  host.change_settings = std::move(change_settings);
  host.start_agent();
}

void MovingWorld::break_something() {
  SimHost &host = any_host(), &other = any_host();
  const int kind = random.between(1, 4);
  if (kind <= 2) host.end_agent(kind == 1 ? Ending::killed : Ending::power_off);
  if (kind == 3) host.set_daemon_up(false);
  if (kind == 4 && &host != &other) {
    network.cut(host.number(), other.number());
    network.cut(other.number(), host.number());
  }
}

void MovingWorld::heal() {
  network.heal_all();
  for (const auto& host : hosts) {
    if (!host->daemon_up()) host->set_daemon_up(true);
    if (!host->alive()) host->start_agent();
  }
}

void MovingWorld::split() {
  const std::set side{any_host().number(), any_host().number()};
  for (const auto& one : hosts) {
    for (const auto& other : hosts) {
      if (side.contains(one->number()) != side.contains(other->number()))
        network.cut(one->number(), other->number());
    }
  }
}

}  // namespace dockherd::sim
