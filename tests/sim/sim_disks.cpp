#include "tests/sim/sim_disks.hpp"

#include "agent/controllers/standby/volume_tools.hpp"

namespace dockherd::sim {

class SimDisks::SimTool final : public agent::VolumeTool {
 public:
  SimTool(SimDisks& disks, SimHost& caller, SimHost& host, std::string id)
      : disks_(disks),
        caller_(caller),
        host_(host),
        id_(std::move(id)),
        agent_(host.incarnation()) {}

  asio::awaitable<Result<agent::ToolAnswer>> ask(std::string order) override {
    co_await travel();
    if (!works()) co_return broken();
    if (disks_.before_order) disks_.before_order(order);
    const auto answer = obey(order);
    co_await travel();
    if (!answer || !works()) co_return broken();
    co_return *answer;
  }

  asio::awaitable<Result<agent::ToolAnswer>> pipe(std::string order, VolumeTool& other, std::string,
                                                  std::uint64_t& bytes) override {
    auto& receiver = dynamic_cast<SimTool&>(other);
    auto answer = co_await ask(order);
    if (!answer) co_return answer;
    if (!receiver.works()) co_return receiver.broken();
    if (order == "copy-inventory") {
      for (const auto& [path, writes] : disk().folders) {
        if (path.starts_with(copy_ + "/")) receiver.sent_ = writes;
      }
      co_return answer;
    }
    receiver.round_ = sent_;
    // Before the first round is whole, there is no journal.
    if (receiver.state().moment == 0)
      receiver.disk().folders[receiver.copy_ + "/volumes/" + volume_] = sent_;
    bytes += sent_.size();
    co_return answer;
  }

  void close() override { has_ended_ = true; }

 private:
  SimDisk& disk() { return disks_.of[host_.hostname()]; }
  SimCopy& state() { return disk().copies[copy_]; }

  asio::awaitable<void> travel() {
    WiredHerd& world = disks_.world_;
    return caller_.process().clock().sleep_until(
        world.time.now() + std::chrono::milliseconds(world.random.between(1, 60)));
  }

  bool works() {
    WiredHerd& world = disks_.world_;
    const auto& containers = host_.daemon().containers();
    return !has_ended_ && host_.alive() && host_.daemon_up() && host_.incarnation() == agent_ &&
           containers.contains(id_) && containers.at(id_).state == fakes::ContainerState::running &&
           !world.network.is_cut(caller_.number(), host_.number()) &&
           !disks_.failing_hosts.contains(host_.hostname()) && !world.random.chance(disks_.failure);
  }

  Error broken() {
    has_ended_ = true;
    return {errc::daemon_lost, host_.hostname() + ": the copy of its volumes broke off"};
  }

  using Words = std::vector<std::string>;
  using Answer = std::optional<agent::ToolAnswer>;
  static agent::ToolAnswer saying(const std::string& name, std::string value) {
    return {{{name, std::move(value)}}, ""};
  }

  agent::ToolAnswer mark_of(const std::string& volume) {
    agent::ToolAnswer answer = saying("mark", disk().marks[volume]);
    for (const auto& [name, stamp] : disk().stamps[volume]) {
      if (stamp.first == disk().marks[volume]) answer.values[name] = stamp.second;
    }
    return answer;
  }

  bool was_rolled_back() {
    const agent::ToolAnswer now = mark_of(volume_);
    return std::ranges::any_of(stamps_at_start_.values, [&](const auto& each) {
      return now.number(each.first) < stamps_at_start_.number(each.first);
    });
  }

  Answer obey(const std::string& order) {
    Words words;
    for (const std::string_view word : split_at(order, " ")) words.emplace_back(word);
    if (order.starts_with("copy-")) return obey_on_copy(words);
    auto& [folders, marks, stamps, copies] = disk();
    if (words[0] == "mark-of") return mark_of(words[1]);
    if (words[0] == "stamp") stamps[words[1]]["stamp"] = {marks[words[1]], words[2]};
    if (words[0] == "send-stamp") {
      if (marks[volume_] != mark_ || was_rolled_back()) return std::nullopt;
      stamps[volume_]["stamp-" + words[1]] = {mark_, words[2]};
    }
    if (words[0] == "is-empty") return saying("is_empty", folders[words[1]].empty() ? "1" : "0");
    if (words[0] == "mark") marks[words[1]] = words.size() > 2 ? words[2] : "";
    if (words[0] == "move" && !folders[words[1]].empty()) {
      if (!folders[words[2]].empty()) return std::nullopt;
      std::swap(folders[words[1]], folders[words[2]]);
    }
    if (words[0] == "send-volumes") {
      std::tie(mark_, volume_) = std::tie(words[1], words[2]);
      stamps_at_start_ = mark_of(volume_);
    }
    if (words[0] != "send-pass" && words[0] != "send-frozen") return agent::ToolAnswer();
    if (marks[volume_] != mark_) return std::nullopt;
    const Writes& now = folders[agent::data_path(volume_)];
    return saying("has_changes", std::exchange(sent_, now) == now ? "0" : "1");
  }

  Answer obey_on_copy(const Words& words) {
    const TimePoint now = disks_.world_.time.now();
    if (words[0] == "copy-open" && words[1] != agent::copy_mount) {
      copy_ = words[1].substr(agent::volumes_mount.size() + 1);
    } else if (words[0] == "copy-open") {
      const json body = json::parse(host_.daemon().containers().at(id_).body);
      copy_ = agent::data_path(body.at("HostConfig").at("Mounts").at(0).at("Source"));
    }
    if (!disks_.world_.volumes[host_.hostname()].contains(copy_.substr(0, copy_.find('/'))) ||
        (words[0] == "copy-inventory" && state().is_closed))
      return std::nullopt;
    if (words[0] == "copy-commit") {
      state() = {digits_of(words[1]), digits_of(words[2]), now, words[5]};
      Writes& files = disk().folders[copy_ + "/volumes/" + words[5]];
      if (round_) files = *round_;
      disks_.on_commit(host_.hostname(), files);
    }
    if (words[0] == "copy-close" && !std::exchange(state().is_closed, true))
      disks_.on_close(host_.hostname(), disk().folders[copy_ + "/volumes/" + state().volumes]);
    return agent::ToolAnswer{
        {{"epoch", std::to_string(state().epoch)},
         {"moment", std::to_string(state().moment)},
         {"now", std::to_string(milliseconds_until(state().taken, now).count())},
         {"volumes", state().volumes},
         {"is_closed", state().is_closed ? "1" : "0"}},
        ""};
  }

  SimDisks& disks_;
  SimHost &caller_, &host_;
  const std::string id_;
  const int agent_;  // The run of its host's agent, through which it is attached to.
  bool has_ended_ = false;
  std::string mark_, volume_, copy_;
  agent::ToolAnswer stamps_at_start_;
  Writes sent_;
  std::optional<Writes> round_;
};

class SimDisks::Port final : public agent::VolumeToolPort {
 public:
  Port(SimDisks& disks, SimHost& own) : disks_(disks), own_(own) {}

  asio::awaitable<Result<agent::Tool>> start(agent::HostDaemon host,
                                             std::string container) override {
    const auto inspection = co_await host.inspect(container);
    if (!inspection) co_return inspection.error();
    const std::string id = find_text(*inspection, "Id");
    if (auto started = co_await host.tell(id.empty() ? container : id, "start"); !started)
      co_return started.error();
    SimHost& there = disks_.world_.host(host.name());
    const agent::Tool tool = std::make_shared<SimTool>(disks_, own_, there, id);
    if (container.starts_with(agent::passing_tool_prefix))
      disks_.started_.push_back({&there, id, tool});
    co_return tool;
  }

 private:
  SimDisks& disks_;
  SimHost& own_;
};

SimDisks::SimDisks(WiredHerd& world) : world_(world) {
  world.change_ports = [this](SimHost& host, agent::NodePorts& ports) {
    auto& port = ports_[host.hostname()];
    if (!port) port = std::make_shared<Port>(*this, host);
    ports.volume_tools = port.get();
  };
  world.on_volume_removed = [this](const SimHost& host, const std::string& volume) {
    SimDisk& disk = of[host.hostname()];
    const auto is_in_it = [&volume](const auto& each) {
      return each.first.starts_with(volume + "/");
    };
    std::erase_if(disk.folders, is_in_it);
    std::erase_if(disk.copies, is_in_it);
    disk.marks.erase(volume);
    disk.stamps.erase(volume);
  };
}

void SimDisks::remove_ended_helpers() {
  std::erase_if(started_, [](const Started& each) {
    if (each.tool.expired()) each.host->daemon().remove(each.id, {});
    return each.tool.expired();
  });
}

}  // namespace dockherd::sim
