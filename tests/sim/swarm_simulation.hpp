// A simulated herd that runs services.
#pragma once

#include <boost/asio/co_spawn.hpp>

#include "base/json_path.hpp"
#include "base/service_names.hpp"
#include "engine_api/herd/swarm_port.hpp"
#include "tests/sim/wired_herd.hpp"

namespace dockherd::sim {

using namespace std::chrono_literals;

inline asio::awaitable<void> call_swarm(agent::Node& node, engine_api::SwarmRequest request,
                                        std::shared_ptr<json> outcome) {
  const auto answer = co_await node.swarm().call(std::move(request));
  *outcome = answer ? json{{"body", answer->body}} : json{{"error", answer.error().message}};
}

inline asio::awaitable<void> list_problems(agent::Node& node, std::shared_ptr<json> outcome) {
  const std::string request = R"({"action": "list-problems", "resolved": true})";
  const auto reply = co_await node.execute_action(request);
  *outcome = json::parse(reply.body).at("problems");
}

/// Services are changed through Swarm mode's API. The label `release` tells their specifications
/// apart, and grows with each.
class SwarmSimulation {
 public:
  explicit SwarmSimulation(std::uint64_t seed, int hosts = 0) : world(seed) {
    for (int left = hosts == 0 ? world.random.between(3, 5) : hosts; left > 0; --left)
      world.add_host();
    world.time.run_for(5s);
    call(world.any_host(), {"POST", "/swarm/init"});
  }

  /// The answer is null until it has come.
  std::shared_ptr<const json> send(SimHost& host, engine_api::SwarmRequest request) {
    const auto outcome = std::make_shared<json>();
    asio::co_spawn(host.process().executor(),
                   call_swarm(host.process().node(), std::move(request), outcome),
                   [](const std::exception_ptr& failure) {
                     if (failure) std::rethrow_exception(failure);
                   });
    world.time.touch_all();
    return outcome;
  }

  /// {"body"} or {"error"}.
  json call(SimHost& host, engine_api::SwarmRequest request) {
    const bool is_traced = request.method != "GET";
    if (is_traced) world.trace(request.method + " " + request.path + " at " + host.hostname());
    const auto outcome = send(host, std::move(request));
    world.time.run_until([&] { return !outcome->is_null(); }, world.time.now() + 200s);
    if (is_traced) world.trace("answered: " + outcome->dump());
    return *outcome;
  }

  /// The open and the resolved ones.
  json problems_at(SimHost& host) {
    const auto outcome = std::make_shared<json>();
    asio::co_spawn(host.process().executor(), list_problems(host.process().node(), outcome),
                   [](const std::exception_ptr& failure) {
                     if (failure) std::rethrow_exception(failure);
                   });
    world.time.touch_all();
    world.time.run_until([&] { return !outcome->is_null(); }, world.time.now() + 10s);
    return *outcome;
  }

  /// Creates or updates it. Without replicas it is global. Returns whether the herd has said yes.
  bool deploy(SimHost& host, const std::string& name, int replicas, json spec = json::object()) {
    spec["Name"] = name;
    spec["Mode"] = replicas == 0 ? json{{"Global", json::object()}}
                                 : json{{"Replicated", {{"Replicas", replicas}}}};
    spec["TaskTemplate"]["ContainerSpec"].update(
        {{"Image", "busybox"}, {"Labels", {{"release", std::to_string(++releases_)}}}});
    const json known = call(host, {"GET", "/services/" + name});
    const std::string version = std::to_string(amount_at(known, {"body", "Version", "Index"}));
    const bool is_taken =
        call(host, known.contains("body")
                       ? engine_api::SwarmRequest{"POST",
                                                  "/services/" + name + "/update",
                                                  {{"version", version}},
                                                  spec}
                       : engine_api::SwarmRequest{"POST", "/services/create", {}, spec})
            .contains("body");
    if (is_taken) promised_[name] = releases_;
    return is_taken;
  }

  struct Copy {
    std::string host, name;
    int release = 0;

    bool serves() const {
      return !name.ends_with(starting_suffix) && name.find("-leaving-") == name.npos;
    }
  };

  /// The running containers of a service, on the hosts that have power.
  std::vector<Copy> copies_of(const std::string& service) const {
    std::vector<Copy> copies;
    for (const auto& host : world.hosts) {
      if (world.gone_for_good.contains(host->hostname())) continue;
      for (const auto& [id, each] : host->daemon().containers()) {
        if (each.name.starts_with(service + ".") && each.state == fakes::ContainerState::running)
          copies.push_back({host->hostname(), each.name, std::stoi(each.labels.at("release"))});
      }
    }
    return copies;
  }

  void make_trouble(int steps) {
    world.loss = world.random.chance(0.5) ? 0.02 : 0;
    const std::vector<std::string> names{"web", "api", "each"};
    for (int step = 0; step < steps; ++step) {
      SimHost& host = world.any_host();
      const std::string name = world.random.pick(names);
      if (host.alive() && step % 9 == 8) {
        call(host, {"DELETE", "/services/" + name});
        promised_.erase(name);
      } else if (host.alive()) {
        const json policy{{"Parallelism", world.random.between(1, 2)},
                          {"FailureAction", "continue"},
                          {"Order", name == "api" ? "stop-first" : "start-first"}};
        deploy(host, name, name == "each" ? 0 : world.random.between(1, 5),
               {{"UpdateConfig", policy}});
      }
      world.time.run_for(world.random.between(0s, 3s));
      if (world.random.chance(0.5)) world.break_something();
      if (world.random.chance(0.1)) world.split();
      if (world.random.chance(0.3)) end_a_container();
      world.time.run_for(world.random.between(0s, 6s));
      if (world.random.chance(0.4)) world.heal();
    }
    world.loss = 0;
    world.heal();
    world.time.run_for(150s);
  }

  /// Each service has a specification that is not older than the last one taken, and exactly its
  /// copies. The daemons have nothing else.
  std::set<std::string> complaints() {
    std::set<std::string> all;
    std::map<std::string, int> missing = promised_;
    std::size_t wanted_containers = 0, containers = 0;
    const json listed = call(*world.hosts.front(), {"GET", "/services"});
    for (const json& service : listed.at("body")) {
      const json& spec = service["Spec"];
      const std::string name = spec["Name"];
      const int release =
          std::stoi(text_at(spec, {"TaskTemplate", "ContainerSpec", "Labels", "release"}));
      if (release >= missing[name]) missing.erase(name);
      const std::size_t wanted = spec["Mode"].contains("Global")
                                     ? world.hosts.size()
                                     : amount_at(spec, {"Mode", "Replicated", "Replicas"});
      wanted_containers += wanted;
      const std::vector<Copy> copies = copies_of(name);
      const auto is_right = [release](const Copy& copy) {
        return copy.serves() && copy.release == release;
      };
      if (copies.size() != wanted || !std::ranges::all_of(copies, is_right))
        all.insert(fmt::format("{} has {} copies: {}", name, copies.size(), service.dump()));
    }
    for (const auto& [name, release] : missing)
      all.insert(fmt::format("{} has lost release {}", name, release));
    for (const auto& host : world.hosts) containers += host->daemon().containers().size();
    if (containers != wanted_containers)
      all.insert(fmt::format("{} containers for {} tasks", containers, wanted_containers));
    return all;
  }

  WiredHerd world;

 private:
  void end_a_container() {
    fakes::DaemonModel& daemon = world.any_host().daemon();
    if (daemon.containers().empty()) return;
    const std::string id = daemon.containers().begin()->first;
    world.random.chance(0.5) ? daemon.exit(id, 1, {}) : daemon.remove(id, {});
    world.time.touch_all();
  }

  int releases_ = 0;
  std::map<std::string, int>
      promised_;  // The last release of each service that the herd has taken.
};

}  // namespace dockherd::sim
