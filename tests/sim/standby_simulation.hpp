// A simulated herd with one volume that has standbys, and a container that writes to it.
#pragma once

#include <boost/asio/co_spawn.hpp>

#include "agent/controllers/standby/volume_tools.hpp"
#include "base/json_path.hpp"
#include "engine_api/herd/swarm_port.hpp"
#include "tests/sim/standby_checker.hpp"

namespace dockherd::sim {

using namespace std::chrono_literals;

inline asio::awaitable<void> create_service(agent::Node& node, json spec) {
  engine_api::SwarmRequest init{"POST", "/swarm/init"},
      create{"POST", "/services/create", {}, std::move(spec)};
  co_await node.swarm().call(std::move(init));
  co_await node.swarm().call(std::move(create));
}

/// One container writes to the volume `rows`, which fails over by itself after 40 s. Users fail it
/// over, too, but not from a host that is only cut off: for that they are warned of two writers.
class StandbySimulation {
 public:
  /// Without a number of `hosts` there are enough for an automatic failover.
  StandbySimulation(std::uint64_t seed, bool is_service, int standbys, int hosts = 0)
      : world(seed), is_service_(is_service) {
    disks.on_commit = [this](const auto& host, const Writes& copy) {
      checker.note_commit(host, copy, world.time.now());
    };
    disks.on_close = std::bind_front(&StandbyChecker::note_close, &checker);
    world.on_replica = [this](const SimHost&, const json& replica) { note_replica(replica); };
    const json labels{{"dockherd.standby", std::to_string(standbys)},
                      {"dockherd.standby.interval", "5s"},
                      {"dockherd.failover", "auto"},
                      {"dockherd.failover.after", "40s"}};
    for (int left = hosts > 0 ? hosts : world.random.between(3, 4) + standbys - 1; left > 0; --left)
      world.add_host([](agent::NodeSettings& settings) { settings.lost_task_after = 20s; });
    const json mounts = json::array({{{"Type", "volume"},
                                      {"Source", "rows"},
                                      {"Target", "/rows"},
                                      {"VolumeOptions", {{"Labels", labels}}}}});
    world.time.run_for(5s);
    SimHost& first = world.any_host();
    if (is_service) {
      const json spec{
          {"Name", "db"},
          {"TaskTemplate", {{"ContainerSpec", {{"Image", "busybox"}, {"Mounts", mounts}}}}}};
      asio::co_spawn(first.process().executor(), create_service(first.process().node(), spec),
                     [](const std::exception_ptr& failure) {
                       if (failure) std::rethrow_exception(failure);
                     });
    } else {
      const json body{{"Image", "busybox"}, {"HostConfig", {{"Mounts", mounts}}}};
      first.daemon().handle("POST", "/containers/create?name=db", body.dump(), {});
      first.daemon().handle("POST", "/containers/db/start", "", {});
    }
    // Docker creates the volume with the container. Here the first write does.
    world.time.run_until([this] { return !writers().empty(); }, world.time.now() + 30s);
    run_for(30s);
  }

  void run_for(Duration time) {
    for (const TimePoint end = world.time.now() + time; world.time.now() < end;) {
      disks.remove_ended_helpers();
      std::set<std::string> by_the_herd;
      for (const auto& [host, id] : writers()) {
        world.volumes[host].emplace("rows", json{{"Name", "rows"}, {"Driver", "local"}});
        checker.note_write(disks.of[host].folders[agent::data_path("rows")]);
        // Docker starts it at a boot, and the agent must have stopped it soon after.
        if (world.time.now() > started_by_docker_[id] + 15s) by_the_herd.insert(host);
      }
      checker.note_writers(by_the_herd);
      world.time.touch_all();
      world.time.run_for(500ms);
    }
  }

  /// By host, the id of a running container that has the volume.
  std::map<std::string, std::string> writers() const {
    std::map<std::string, std::string> found;
    for (const auto& host : world.hosts) {
      for (const auto& [id, each] : host->daemon().containers()) {
        if (each.name.starts_with("db") && each.state == fakes::ContainerState::running)
          found[host->hostname()] = id;
      }
    }
    return found;
  }

  void power_off(SimHost& host) {
    world.trace("power cut of " + host.hostname());
    host.end_agent(Ending::power_off);
    for (const auto& [id, each] : std::map(host.daemon().containers())) {
      if (host.daemon().exit(id, 255, {}) && each.name == "db") to_restart_[host.hostname()] = id;
    }
  }

  /// The next start of a container fails with `code`, and never reaches the host's daemon. The
  /// result becomes true then.
  static std::shared_ptr<const bool> lose_next_start(SimHost& host, errc code) {
    const auto was_lost = std::make_shared<bool>(false);
    host.process().docker().intercept = [was_lost,
                                         code](const docker_client::DockerRequest& request)
        -> std::optional<Result<docker_client::DockerResponse>> {
      if (!request.target.ends_with("/start") || std::exchange(*was_lost, true))
        return std::nullopt;
      return Error(code, "no answer");
    };
    return was_lost;
  }

  void heal() {
    for (const auto& [host, id] : std::exchange(to_restart_, {})) {
      if (world.host(host).daemon().start(id, {})) started_by_docker_[id] = world.time.now();
    }
    world.heal();
  }

  void make_trouble(int steps) {
    world.loss = world.random.chance(0.5) ? 0.01 : 0;
    disks.failure = world.random.chance(0.7) ? 0.02 : 0;
    for (int step = 0; step < steps; ++step) {
      const auto writing = writers();
      SimHost& host = writing.empty() || world.random.chance(0.4)
                          ? world.any_host()
                          : world.host(writing.begin()->first);
      break_or_ask(host);
      run_for(world.random.chance(0.5) ? world.random.between(0s, 4s)
                                       : world.random.between(20s, 70s));
      if (world.random.chance(0.5)) heal();
    }
    run_for(30s);
    world.loss = disks.failure = 0;
    heal();
    run_for(120s);
  }

  json row(const std::string& volume = "rows") {
    return world.ask(
        *world.hosts.front(),
        {{"action", "list-volumes"}, {"name", volume}, {"sizes", false}})["volumes"][0];
  }

  /// When all is healed, one container runs, and the standbys follow it.
  std::set<std::string> complaints(std::size_t standbys) {
    checker.check_nothing_is_thrown_away(disks.of);
    const json volume = row();
    const auto writing = writers();
    const auto is_current = [](const json& each) {
      return each["state"] == "current" && each["age"] < 15;
    };
    if (writing.size() != 1 || volume["host"] != writing.begin()->first ||
        !volume["former"].empty() || volume["state"] != "available" ||
        volume["standbys"].size() != standbys ||
        !std::ranges::all_of(volume["standbys"], is_current))
      checker.complaints.insert(
          fmt::format("{} containers run in the end: {}", writing.size(), volume.dump()));
    return checker.complaints;
  }

  // From the replica that was written last.
  std::string primary;
  agent::VolumeGroup record;
  StandbyChecker checker;
  WiredHerd world;
  SimDisks disks{world};

 private:
  void note_replica(const json& replica) {
    if (!find_text(replica, "key").starts_with(agent::volume_groups_prefix)) return;
    if (const auto group =
            struct_from<agent::VolumeGroup>(member_at(replica, {"card", "body"}), "")) {
      checker.note_record(*group, world.time.now());
      primary = group->primary;
      record = *group;
    }
  }

  void break_or_ask(SimHost& host) {
    const int kind = world.random.between(1, 7);
    world.trace(fmt::format("trouble {} for {}", kind, host.hostname()));
    if (kind <= 2) power_off(host);
    if (kind == 3) world.split({host.hostname(), world.any_host().hostname()});
    if (kind == 4) world.split({host.hostname()});
    // An agent that stays dead while its containers run is not covered.
    if (kind == 5 && host.alive()) {
      host.end_agent(Ending::killed);
      host.start_agent();
    }
    SimHost& asked = world.any_host();
    if (!asked.alive()) return;
    json failover{{"action", "failover"},
                  {"name", "rows"},
                  {"from", host.hostname()},
                  {"lossless", kind > 2}};
    if (kind == 2) run_for(8s);
    if (kind == 2 || kind == 6) ask_user(asked, failover);
    if (kind == 7 && !is_service_) world.send(asked, {{"action", "move-container"}, {"id", "db"}});
  }

  void ask_user(SimHost& host, const json& action) {
    const auto answer = world.send(host, action);
    for (int turns = 0; answer->is_null() && action["lossless"] != true && turns < 200; ++turns)
      run_for(500ms);
  }

  bool is_service_;
  std::map<std::string, std::string> to_restart_;
  std::map<std::string, TimePoint> started_by_docker_;
};

}  // namespace dockherd::sim
