#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/clusters/cluster_plan.hpp"
#include "agent/controllers/clusters/cluster_request.hpp"
#include "agent/controllers/clusters/member_replacer.hpp"
#include "agent/controllers/clusters/shared_files.hpp"

namespace dockherd::agent {

namespace {

json container_of_service(const json& service) {
  json file = json::parse(R"({"volumes": {"rows": null}})");
  (file["services"]["a"] = service)["image"] = "i";
  Workload cluster;
  cluster.name = "lab";
  return read_compose(file, cluster).value().services.at("a").container;
}

TEST(ComposeService, splits_commands_as_a_shell_does) {
  EXPECT_EQ(container_of_service({{"command", R"( a\ b '' 'c\' "d\n\"" e"f"g >h; i\)"}})["Cmd"],
            json({"a b", "", "c\\", "d\\n\"", "efg", ">h;", "i\\"}));
}

/// Another body would replace the members of existing clusters.
TEST(ComposeService, gives_the_body_that_earlier_releases_gave) {
  const json service = json::parse(R"({
    "entrypoint": [], "environment": ["B=1.10", "A=", "UNSET"], "labels": "flag", "user": 1000,
    "ports": ["80", "[::1]:53-54:53-54/udp", {"target": "81", "published": "8081"}], "expose": [9],
    "volumes": ["rows:/a:rw,z", "/cache", {"type": "bind", "source": "/b", "target": "/b", "read_only": "yes"}],
    "init": "false", "shm_size": "1m", "stop_grace_period": "1500ms", "mem_limit": "64m", "gpus": "2",
    "healthcheck": {"test": "true", "interval": "2s"}, "deploy": {"resources": {"limits": {"cpus": "0.3"}}}})");
  EXPECT_EQ(container_of_service(service), json::parse(R"(
    {"Entrypoint": [], "Env": ["A=", "B=1.10"], "ExposedPorts": {"53/udp": {}, "54/udp": {},
    "80/tcp": {}, "81/tcp": {}, "9/tcp": {}}, "Healthcheck": {"Interval": 2000000000, "Retries":
    0, "Test": ["CMD-SHELL", "true"]}, "HostConfig": {"Binds": ["rows.lab:/a:rw,z", "/b:/b:ro"],
    "CapAdd": [], "CapDrop": [], "DeviceRequests": [{"Capabilities": [["gpu"]], "Count": 2}],
    "Init": false, "Memory": 67108864, "NanoCpus": 300000000, "PortBindings": {"53/udp":
    [{"HostIp": "::1", "HostPort": "53"}], "54/udp": [{"HostIp": "::1", "HostPort": "54"}],
    "80/tcp": [{"HostIp": "", "HostPort": ""}], "81/tcp": [{"HostIp": "", "HostPort": "8081"}]},
    "ShmSize": 1048576, "Sysctls": {}}, "Image": "i", "Labels": {"dockherd.gpus": "own", "flag":
    ""}, "OpenStdin": false, "StopTimeout": 2, "Tty": false, "User": "1000", "Volumes":
    {"/cache": {}}})"));
}

TEST(ComposeService, errors_name_their_key) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"deploy":{"replicas":"many"}})", "deploy.replicas must be"},
      {R"({"deploy":3})", "deploy must be"},
      {R"({"healthcheck":{"retries":-1}})", "healthcheck.retries must be"},
      {R"({"command":"it's"})", "command must be"},
      {R"({"depends_on":["a"]})", "depends_on leads into a circle"},
      {R"({"depends_on":["b"]})", "depends_on: there is no"},
      {R"({"volumes":["./src:/src"]})", "volumes must be"},
      {R"({"x-dockherd":{"job":{"time":10}}})", "x-dockherd.job.time must be"},
      {R"({"x-dockherd":{"jobs":{}}})", "x-dockherd.jobs"}};
  for (const auto& [service, words] : cases) {
    json file;
    (file["services"]["a"] = json::parse(service))["image"] = "i";
    EXPECT_THAT(read_compose(file, {}).error().message,
                testing::HasSubstr(std::string("services.a.") + words));
  }
}

TEST(ClusterPlan, makes_no_second_node_for_one_whose_host_is_silent) {
  Cluster cluster;
  cluster.services = read_cluster({{"image", "i"}}).value().services;
  cluster.placed["node-1"] = "b";
  EXPECT_TRUE(plan_cluster(cluster, {{"a", {}}}).changes.empty());
  EXPECT_EQ(plan_cluster(cluster, {{"b", {}}}).changes.at(0).operation, "create-container");
  ClusterView view;
  view["b"].nodes.push_back({"node-1", "id", "b", cluster.mark_of("node"), "running", "Up"});
  EXPECT_THAT(plan_cluster(cluster, view).missing, testing::IsEmpty());
  view["a"].unresolved.insert("node-1");
  EXPECT_THAT(plan_cluster(cluster, view).missing,
              testing::ElementsAre("a: the name node-1 does not resolve there"));
}

TEST(SharedFiles, an_export_becomes_the_options_of_dockers_local_driver) {
  const json options = storage_volume("v", "nas:/herd", "/lab")["DriverOpts"];
  EXPECT_EQ(options["type"], "nfs");
  EXPECT_EQ(options["device"], ":/herd/lab");
  EXPECT_THAT(options["o"].get<std::string>(), testing::StartsWith("addr=nas,"));
}

TEST(ClusterPlan, removes_a_node_that_turns_up_after_the_generation_was_fulfilled) {
  Cluster cluster;
  cluster.services = read_cluster({{"image", "i"}}).value().services;
  cluster.observed_generation = cluster.generation;
  ClusterView view;
  view["b"].nodes.push_back({"node-4", "id", "b", cluster.mark_of("node"), "created", "Created"});
  const ClusterPlan plan = plan_cluster(cluster, view);
  ASSERT_EQ(plan.changes.size(), 2u);  // node-1 is missing, too.
  const auto due = changes_due(cluster, plan);
  ASSERT_EQ(due.size(), 1u);
  EXPECT_EQ(due[0].operation + " " + due[0].node, "shutdown-container node-4");
  cluster.is_refused = true;
  EXPECT_TRUE(changes_due(cluster, plan).empty());
}

TEST(ClusterPlan, records_the_hosts_that_it_found_and_keeps_what_another_leader_found_since) {
  Cluster planned;
  planned.placed = {{"moved-1", "a"}, {"gone-1", "a"}, {"other-1", "a"}};
  ClusterPlan plan;
  plan.placed = {{"moved-1", "b"}, {"other-1", "a"}};
  Cluster now = planned;
  now.placed["other-1"] = "c";
  now.placed["other-2"] = "d";
  note_placements(now, planned, plan);
  const std::map<std::string, std::string> expected{
      {"moved-1", "b"}, {"other-1", "c"}, {"other-2", "d"}};
  EXPECT_EQ(now.placed, expected);
  EXPECT_THAT(now.used, testing::ElementsAre("b", "c", "d"));
}

TEST(ClusterPlan, starts_a_member_again_that_was_stopped_for_an_earlier_generation) {
  Cluster planned;
  planned.services = read_cluster({{"image", "i"}, {"nodes", 2}}).value().services;
  planned.stop("on request");
  Cluster now = planned;
  now.start(0);
  now.started = {"node-1", "node-2"};
  now.observed_generation = now.generation;
  ClusterView view;
  for (const char* name : {"node-1", "node-2"})
    view["b"].nodes.push_back({name, name, "b", now.mark_of("node"), "exited", "Exited (143)"});
  ASSERT_TRUE(changes_due(now, plan_cluster(now, view)).empty());
  reopen_after_late_changes(now, planned, {{"stop-container", "node-2"}});
  const auto due = changes_due(now, plan_cluster(now, view));
  ASSERT_EQ(due.size(), 1u);  // node-1 has exited by itself.
  EXPECT_EQ(due[0].operation + " " + due[0].node, "start-container node-2");
}

TEST(ClusterPlan, is_reopened_only_after_changes_that_the_owner_no_longer_wants) {
  Cluster planned;
  planned.services = read_cluster({{"image", "i"}}).value().services;
  const auto is_reopened = [&planned](Cluster now, const std::vector<NodeChange>& changes) {
    now.observed_generation = now.generation;
    reopen_after_late_changes(now, planned, changes);
    return now.observed_generation != now.generation;
  };
  Cluster stopped = planned, scaled = planned, same = planned;
  stopped.stop("on request");
  scaled.services.at("node").replicas = 2;
  scaled.next_generation();
  same.next_generation();
  EXPECT_TRUE(is_reopened(stopped, {{"start-container", "node-1"}}));
  EXPECT_TRUE(is_reopened(scaled, {{"shutdown-container", "node-2"}}));
  EXPECT_FALSE(is_reopened(scaled, {}));
  EXPECT_FALSE(is_reopened(same, {{"start-container", "node-1"}}));
  same.share = "/shared";
  EXPECT_TRUE(is_reopened(same, {{"start-container", "node-1"}}));
  scaled.is_refused = true;
  EXPECT_FALSE(is_reopened(scaled, {{"replace", "node-1"}}));
  EXPECT_TRUE(is_reopened(scaled, {{"shutdown-container", "node-2"}}));
}

TEST(ClusterPlan, is_idle_when_owner_members_and_jobs_have_all_been_quiet) {
  Cluster cluster;
  cluster.idle = 60;
  cluster.touched = 900;
  ClusterPlan plan;
  plan.placed["node-1"] = "a";
  EXPECT_FALSE(is_idle(cluster, plan, 0, 1'000)) << "its member's host has not answered";
  plan.nodes["node-1"] = {"node-1", "id", "a", "", "running", "Up", 60};
  EXPECT_TRUE(is_idle(cluster, plan, 940, 1'000));
  EXPECT_FALSE(is_idle(cluster, plan, 941, 1'000));
  EXPECT_FALSE(is_idle(cluster, plan, 0, 959));
  Cluster stopped = cluster;
  stopped.stop("by its owner");
  EXPECT_FALSE(is_idle(stopped, plan, 0, 1'000));
  Cluster starting = cluster;
  ++starting.generation;
  ClusterPlan unfinished = plan;
  unfinished.changes.push_back({"create-container", "node-2"});
  EXPECT_FALSE(is_idle(starting, unfinished, 0, 1'000));
  plan.nodes["node-1"].quiet = 59;
  EXPECT_FALSE(is_idle(cluster, plan, 0, 1'000));
}

TEST(ClusterPlan, replaces_running_members_in_the_order_of_their_dependencies) {
  Cluster cluster;
  for (const char* service : {"db", "once", "web"})
    cluster.services[service].container = {{"Image", "i"}};
  cluster.services["web"].needs["db"] = "service_started";
  ClusterView view;
  view["a"].nodes = {{"db-1", "1", "a", "old", "running", "Up"},
                     {"once-1", "2", "a", "old", "exited", "Exited (0)"},
                     {"web-1", "3", "a", "old", "running", "Up"}};
  const auto changes = [&] {
    std::vector<std::string> all;
    for (const NodeChange& each : plan_cluster(cluster, view).changes)
      all.push_back(each.operation + " " + each.node);
    return all;
  };
  EXPECT_THAT(changes(), testing::ElementsAre("shutdown-container once-1"));
  view["a"].nodes[1].mark = cluster.mark_of("once");
  cluster.started.insert("once-1");
  EXPECT_THAT(changes(), testing::ElementsAre("replace db-1"));
  view["a"].nodes.front().mark = cluster.mark_of("db");
  EXPECT_THAT(changes(), testing::ElementsAre("replace web-1"));
  cluster.stop("after a rollback");
  EXPECT_THAT(changes(), testing::ElementsAre("stop-container db-1", "stop-container web-1"));
}

TEST(MemberReplacer, leaves_new_rules_and_new_volumes_to_the_scheduler) {
  const auto body = [](const char* variable, const char* bind) {
    return json{{"Image", "i"},
                {"Env", json::array({variable})},
                {"HostConfig", {{"Binds", json::array({bind})}}}};
  };
  EXPECT_TRUE(keeps_its_host(body("A=1", "data:/data"), body("A=2", "data:/other")));
  EXPECT_FALSE(keeps_its_host(body("A=1", "data:/data"), body("A=1", "more:/data")));
  EXPECT_FALSE(keeps_its_host(body("A=1", "data:/data"), body("constraint:node==b", "data:/data")));
}

TEST(ClusterPlan, does_not_wait_for_a_forgotten_home) {
  Cluster cluster;
  cluster.home = "h2";
  cluster.services["node"].container = {{"Image", "busybox"}};
  ClusterView view;
  view["h2"].is_forgotten = true;
  const ClusterPlan plan = plan_cluster(cluster, view);
  EXPECT_TRUE(plan.has_failed && plan.changes.empty());
  EXPECT_EQ(plan.missing, std::vector(1, cluster.without_home()));
}

TEST(ClusterPlan, a_node_that_has_only_just_been_restarted_is_not_seen_running) {
  const auto state_after = [](int restarts, int seconds) {
    SeenNode node;
    const json state{{"Status", "running"}, {"StartedAt", "1970-01-01T00:01:00Z"}};
    take_inspection(node, {{"RestartCount", restarts}, {"State", state}},
                    WallTime(std::chrono::seconds(60 + seconds)));
    return node.state;
  };
  EXPECT_EQ(state_after(0, 0), "running");
  EXPECT_EQ(state_after(2, 1), "restarting");
  EXPECT_EQ(state_after(2, 5), "running");
}

}  // namespace

}  // namespace dockherd::agent
