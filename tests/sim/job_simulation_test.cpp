#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/store/store.hpp"
#include "tests/sim/seeds.hpp"
#include "tests/sim/wired_herd.hpp"

namespace dockherd::sim {

namespace {

using namespace std::chrono_literals;

/// Jobs run while agents, daemons and links fail. Tasks wait for hosts that are away, so each must
/// start once.
class JobSimulation {
 public:
  static constexpr int tasks = 15;

  explicit JobSimulation(std::uint64_t seed, int hosts = 0) : world(seed) {
    for (int left = hosts == 0 ? world.random.between(3, 5) : hosts; left > 0; --left) {
      world.add_host([](agent::NodeSettings& settings) {
        settings.task_slots = 1;
        settings.lost_task_after = 3s;
      });
      world.hosts.back()->daemon().add_observer(
          [this](const fakes::ModelEvent& event) { note(json::parse(event.line)); });
    }
    world.time.run_for(5s);
  }

  json submit(SimHost& host, const std::string& name,
              json more = {{"array", "1-" + std::to_string(tasks)}}) {
    more.update({{"action", "run-job"}, {"name", name}, {"image", "busybox"}, {"lost", "hold"}});
    json answer = world.ask(host, more);
    if (answer.contains("id")) accepted.insert(name);
    return answer;
  }

  json jobs(SimHost& host) { return world.ask(host, {{"action", "list-jobs"}}).at("jobs"); }

  /// Tasks end meanwhile.
  void pass(Duration time) {
    for (; time > 0s; time -= 250ms) {
      for (const auto& host : world.hosts) {
        for (const auto& [id, each] : host->daemon().containers()) {
          if (each.state == fakes::ContainerState::running && world.random.chance(0.4))
            host->daemon().exit(id, 0, each.started + 1s);
        }
      }
      world.time.touch_all();
      world.time.run_for(std::min<Duration>(time, 250ms));
    }
  }

  void make_trouble(int steps) {
    world.loss = world.random.chance(0.5) ? 0.02 : 0;
    for (int step = 0; step < steps; ++step) {
      if (SimHost& host = world.any_host(); step % 8 == 0 && host.alive())
        submit(host, "job" + std::to_string(step));
      pass(world.random.between(0s, 2s));
      if (world.random.chance(0.6)) world.break_something();
      if (world.random.chance(0.1)) world.split();
      pass(world.random.between(0s, 2s));
      if (world.random.chance(0.3)) world.heal();
    }
    world.loss = 0;
    world.heal();
    pass(60s);
  }

  std::set<std::string> complaints() {
    std::set<std::string> all;
    const json listed = jobs(*world.hosts.front());
    std::set<std::string> missing = accepted;
    for (const json& job : listed) {
      const std::string name = job["name"];
      missing.erase(name);
      if (job["state"] == "cancelled") continue;
      if (job["state"] != "done") all.insert("not done: " + job.dump());
      for (int task = 1; task <= job["tasks"]; ++task) {
        if (const int count = starts[{name, task}]; count != 1)
          all.insert(fmt::format("{} {} has run {} times", name, task, count));
      }
    }
    for (const std::string& name : missing) all.insert(name + " is forgotten");
    for (const auto& host : world.hosts) {
      if (jobs(*host) != listed) all.insert(host->hostname() + " lists other jobs");
      for (const auto& [id, each] : host->daemon().containers()) all.insert(each.name + " is left");
    }
    return all;
  }

  std::map<std::pair<std::string, int>, int> starts;
  std::set<std::string> accepted;
  WiredHerd world;

 private:
  void note(json event) {
    json& labels = event["Actor"]["Attributes"];
    if (event["Action"] == "start")
      ++starts[{labels["dockherd.job"], std::stoi(labels["dockherd.task"].get<std::string>())}];
  }
};

TEST(WorkingHerd, each_task_runs_once_for_many_seeds) {
  for (const std::uint64_t seed : seeds_to_run(4, 1)) {
    JobSimulation simulation(seed);
    simulation.make_trouble(24);
    EXPECT_THAT(simulation.complaints(), testing::IsEmpty()) << "seed " << seed;
    EXPECT_FALSE(simulation.accepted.empty()) << "seed " << seed;
  }
}

TEST(WorkingHerd, a_second_run_and_a_forgotten_job_are_found) {
  JobSimulation simulation(1, 3);
  SimHost& host = simulation.world.any_host();
  simulation.submit(host, "gone", {});
  for (const auto& each : simulation.world.hosts) each->end_agent(Ending::killed);
  for (const auto& each : simulation.world.hosts) each->state.entries.clear();
  simulation.world.heal();
  simulation.submit(host, "twice", {});
  host.daemon().handle(
      "POST", "/containers/create?name=twin",
      R"({"Image":"busybox","Labels":{"dockherd.job":"twice","dockherd.task":"1"}})", {});
  host.daemon().start("twin", {});
  simulation.pass(10s);
  EXPECT_THAT(
      simulation.complaints(),
      testing::IsSupersetOf({"gone is forgotten", "twice 1 has run 2 times", "twin is left"}));
}

/// A member of a job's record, and a value that it cannot have.
class DamagedJob : public testing::TestWithParam<std::pair<const char*, json>> {};
INSTANTIATE_TEST_SUITE_P(Members, DamagedJob,
                         testing::Values(std::pair("/tasks", json("many")),
                                         std::pair("/used", json(7)), std::pair("/id", json(7)),
                                         std::pair("/progress/waiting", json("some"))));

TEST_P(DamagedJob, is_named_and_can_be_deleted) {
  JobSimulation simulation(4, 3);
  WiredHerd& world = simulation.world;
  simulation.submit(world.any_host(), "odd", {{"schedule", "0 0 1 1 *"}});
  simulation.pass(2s);
  for (const auto& host : world.hosts) {
    host->end_agent(Ending::killed);
    for (auto& [name, text] : host->state.entries) {
      if (!name.starts_with(agent::stored_replicas.prefix)) continue;
      json copy = json::parse(text);
      copy["card"]["body"][json::json_pointer(GetParam().first)] = GetParam().second;
      text = copy.dump();
    }
  }
  world.heal();
  simulation.pass(5s);
  const auto ask = [&world](json action) { return world.ask(world.any_host(), action).dump(); };
  const auto names_it = testing::HasSubstr("job/odd is malformed");
  EXPECT_THAT(ask({{"action", "list-jobs"}}), names_it);
  EXPECT_THAT(ask({{"action", "inspect-job"}, {"name", "odd"}}), names_it);
  EXPECT_THAT(simulation.submit(world.any_host(), "odd", {}).dump(), names_it);
  EXPECT_EQ(ask({{"action", "delete-job"}, {"name", "odd"}}), R"({"waits_for":[]})");
  simulation.pass(2s);
  EXPECT_THAT(ask({{"action", "list-jobs"}}), testing::Not(names_it));
}

TEST(WorkingHerd, deleting_a_record_without_an_id_leaves_other_jobs_alone) {
  JobSimulation simulation(5, 3);
  WiredHerd& world = simulation.world;
  SimHost& host = world.any_host();
  simulation.submit(host, "other", {{"schedule", "0 0 1 1 *"}});
  const agent::RecordEdit damage = [](json& body) {
    body = {{"name", "odd"}};
    return Result<void>();
  };
  for (const std::string kind : {"job", "cluster"}) {
    asio::co_spawn(
        host.process().executor(), host.process().node().store().change(kind + "/odd", damage),
        [](const std::exception_ptr&, const Result<void>& written) { EXPECT_TRUE(written); });
    simulation.pass(2s);
    EXPECT_TRUE(
        world.ask(host, {{"action", "delete-" + kind}, {"name", "odd"}}).contains("waits_for"));
    simulation.pass(2s);
  }
  const json jobs = simulation.jobs(host);
  ASSERT_EQ(jobs.size(), 1u) << jobs;
  EXPECT_EQ(jobs[0]["state"], "scheduled");
}

TEST(WorkingHerd, a_schedule_makes_one_job_a_minute_through_kills_and_splits) {
  JobSimulation simulation(2, 3);
  WiredHerd& world = simulation.world;
  const std::int64_t first =
      simulation.submit(world.any_host(), "tick", {{"schedule", "* * * * *"}})["next"];
  for (int round = 0; round < 12; ++round) {
    world.any_host().end_agent(Ending::killed);
    world.heal();
    world.split();
    simulation.pass(15s);
    world.heal();
    simulation.pass(5s);
  }
  simulation.world.ask(world.any_host(), {{"action", "cancel-job"}, {"name", "tick"}});
  simulation.pass(10s);
  std::vector<std::int64_t> times;
  for (const json& job : simulation.jobs(world.any_host())) {
    if (job["name"] != "tick") times.push_back(job["created"].get<std::int64_t>() - first);
  }
  EXPECT_THAT(times, testing::ElementsAre(0, 60, 120, 180));
  EXPECT_THAT(simulation.complaints(), testing::IsEmpty());
}

TEST(WorkingHerd, a_job_goes_on_when_two_hosts_of_its_record_are_forgotten) {
  JobSimulation simulation(3, 3);
  auto& hosts = simulation.world.hosts;
  simulation.submit(*hosts[2], "long");
  simulation.pass(1s);
  for (const std::size_t gone : {0u, 1u}) hosts[gone]->end_agent(Ending::power_off);
  simulation.pass(10s);
  EXPECT_THAT(simulation.jobs(*hosts[2])[0]["why"].get<std::string>(),
              testing::HasSubstr("dockherd forget"));
  for (const std::size_t gone : {0u, 1u})
    simulation.world.ask(*hosts[2], {{"action", "forget"}, {"hostname", hosts[gone]->hostname()}});
  simulation.pass(40s);
  EXPECT_EQ(simulation.jobs(*hosts[2])[0]["state"], "done");
}

TEST(WorkingHerd, a_removed_schedule_stays_removed_when_a_forgotten_host_returns) {
  for (const std::size_t away : {0u, 1u}) {
    JobSimulation simulation(4, 2);
    SimHost &gone = *simulation.world.hosts[away], &other = *simulation.world.hosts[1 - away];
    simulation.submit(other, "tick", {{"schedule", "@yearly"}});
    simulation.pass(2s);
    gone.end_agent(Ending::power_off);
    simulation.pass(10s);
    simulation.world.ask(other, {{"action", "forget"}, {"hostname", gone.hostname()}});
    simulation.world.ask(other, {{"action", "delete-job"}, {"name", "tick"}});
    simulation.world.time.run_for(30min);
    simulation.world.heal();
    simulation.pass(30s);
    EXPECT_THAT(simulation.jobs(gone), testing::IsEmpty()) << away;
    EXPECT_THAT(simulation.jobs(other), testing::IsEmpty()) << away;
  }
}

TEST(WorkingHerd, a_job_whose_image_nobody_has_fails_with_all_its_tasks) {
  JobSimulation simulation(5, 3);
  SimHost& host = simulation.world.any_host();
  simulation.world.ask(
      host, {{"action", "run-job"}, {"name", "typo"}, {"image", "nobodys"}, {"array", "1-1000"}});
  simulation.pass(20s);
  const json job = simulation.jobs(host).at(0);
  EXPECT_EQ(job["state"], "failed") << job;
  EXPECT_EQ(job["failed"], 1000);
}

TEST(WorkingHerd, a_job_waits_for_a_registry_that_is_away_but_not_for_ever) {
  JobSimulation simulation(5, 3);
  SimHost& host = simulation.world.any_host();
  for (const std::string name : {"back", "gone"})
    simulation.world.ask(
        host, {{"action", "run-job"}, {"name", name}, {"image", "away.invalid/" + name}});
  const auto states = [&] {
    std::map<std::string, std::string> by_name;
    for (const json& job : simulation.jobs(host)) by_name[job["name"]] = job["state"];
    return by_name;
  };
  simulation.pass(60s);
  EXPECT_NE(states()["gone"], "failed");
  for (const auto& each : simulation.world.hosts)
    each->daemon().add_to_registry("away.invalid/back");
  simulation.pass(15min);
  EXPECT_THAT(states(),
              testing::ElementsAre(testing::Pair("back", "done"), testing::Pair("gone", "failed")));
}

}  // namespace

}  // namespace dockherd::sim
