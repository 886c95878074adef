#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/agent/controllers/services/planned_service.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* next_image = R"({"TaskTemplate": {"ContainerSpec": {"Image": "shop:2"}}})";
constexpr const char* one_with_a_volume =
    R"({"Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": {"ContainerSpec":
    {"Mounts": [{"Type": "volume", "Source": "rows", "Target": "/data"}]}}})";

TEST(ServicePlan, spreads_tasks_and_scales_down_where_there_are_most) {
  PlannedService web(R"({"Mode": {"Replicated": {"Replicas": 4}}})");
  web.hosts["c"].is_schedulable = false;
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:1", "a shop:1", "b shop:1", "b shop:1"));
  web.change(R"({"Mode": {"Replicated": {"Replicas": 2}}})");
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:1", "b shop:1"));
  EXPECT_EQ(web.service.tasks.size(), 2u);
}

TEST(ServicePlan, changes_nothing_at_rest_or_for_settings_that_containers_do_not_have) {
  PlannedService web;
  web.settle();
  const auto before = web.service.tasks;
  web.change(
      R"({"Labels": {"a": "b"}, "TaskTemplate": {"Resources": {"Limits": {}}, "RestartPolicy": {"Delay": 1},
                 "Placement": {"Constraints": ["node.role==worker"]}, "ContainerSpec": {"DNSConfig": {}, "TTY": false}}})");
  const json record = web.service;
  web.settle();
  EXPECT_EQ(web.service.tasks, before);
  EXPECT_EQ(json(web.service), record);
}

TEST(ServicePlan, heeds_preferences_and_reservations) {
  PlannedService web(R"({"Mode": {"Replicated": {"Replicas": 4}}, "TaskTemplate": {
      "Placement": {"Preferences": [{"Spread": {"SpreadDescriptor": "node.labels.zone"}}]},
      "Resources": {"Reservations": {"MemoryBytes": 100}}}})");
  for (auto& [name, host] : web.hosts) {
    host.labels["zone"] = name == "c" ? "west" : "east";
    host.capacity.memory_bytes = 250;
  }
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:1", "b shop:1", "c shop:1", "c shop:1"));
  web.change(R"({"Mode": {"Replicated": {"Replicas": 7}}})");
  web.settle();
  EXPECT_EQ(web.newest().error, "no suitable node (3 hosts: insufficient memory)");
  web.hosts["b"].capacity.memory_bytes = 300;
  web.settle();
  EXPECT_EQ(web.newest().host, "b");
}

TEST(ServicePlan, replaces_the_tasks_of_a_lost_host_and_remembers_them_until_it_returns) {
  PlannedService web;
  web.settle();
  web.hosts["a"].presence = Presence::away;
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:1", "b shop:1", "c shop:1"));
  web.hosts["a"].presence = Presence::lost;
  web.plan();
  EXPECT_THAT(web.tasks(), ElementsAre("b shop:1", "b shop:1", "c shop:1"));
  web.service.is_removed = true;
  web.settle();
  EXPECT_THAT(web.service.used, ElementsAre("a"));
  web.hosts["a"].presence = Presence::up;
  web.settle();
  EXPECT_TRUE(web.service.tasks.empty());
}

TEST(ServicePlan, a_task_with_a_volume_waits_for_its_host_until_that_is_forgotten) {
  PlannedService db(one_with_a_volume);
  db.settle();
  db.hosts["a"].presence = Presence::lost;
  db.change(next_image);
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("a shop:1"));
  db.change(R"({"Mode": {"Replicated": {"Replicas": 0}}})");
  db.settle();
  db.change(R"({"Mode": {"Replicated": {"Replicas": 1}}})");
  db.settle();
  EXPECT_EQ(db.newest().error, "its volume rows is on a: away");
  db.hosts["a"].presence = Presence::forgotten;
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("b shop:2"));
}

TEST(ServicePlan, replicas_share_a_volume_on_one_host_unless_each_has_its_own) {
  PlannedService shared(one_with_a_volume), own(one_with_a_volume);
  shared.change(R"({"Mode": {"Replicated": {"Replicas": 2}}})");
  shared.settle();
  EXPECT_THAT(shared.tasks(), ElementsAre("a shop:1", "a shop:1"));
  own.change(
      R"({"Mode": {"Replicated": {"Replicas": 2}}, "TaskTemplate": {"Placement": {"MaxReplicas": 1}}})");
  own.settle();
  own.change(next_image);
  own.settle();
  EXPECT_THAT(own.tasks(), ElementsAre("a shop:2", "b shop:2"));
}

TEST(ServicePlan, follows_a_volume_that_is_elsewhere_and_a_container_that_has_moved) {
  PlannedService db(one_with_a_volume);
  db.plan();
  TaskReport& report = db.report_newest("rejected");
  report.waits_for_data = true;
  report.only_on = {"c"};
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("c shop:1"));
  const std::string id = db.newest().id;
  db.report_newest("moved").moved_to = "b";
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("b shop:1"));
  EXPECT_EQ(db.newest().id, id);
  EXPECT_EQ(db.service.homes.at("rows"), "b");
}

TEST(ServicePlan, tries_each_host_once_for_a_task_that_all_reject) {
  PlannedService web(R"({"Mode": {"Replicated": {"Replicas": 1}}})");
  for (int round = 0; round < 10; ++round) {
    web.plan();
    web.obey();
    web.report_newest("rejected");
  }
  EXPECT_EQ(web.service.last_serial, 3);
}

TEST(ServicePlan, a_new_slot_waits_for_the_volume_that_it_shares) {
  PlannedService db(one_with_a_volume);
  db.settle();
  db.change(R"({"Mode": {"Replicated": {"Replicas": 0}}})");
  db.settle();
  db.hosts["a"].presence = Presence::lost;
  db.change(R"({"Mode": {"Replicated": {"Replicas": 2}}})");
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("? shop:1", "? shop:1"));
}

TEST(ServicePlan, a_task_waits_for_a_host_that_is_lost_before_its_first_report) {
  PlannedService db(one_with_a_volume);
  db.plan();
  db.hosts["a"].presence = Presence::lost;
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("a shop:1"));
  db.hosts["a"].presence = Presence::forgotten;
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("b shop:1"));
}

TEST(ServicePlan, scaling_does_not_forget_a_volume_that_was_never_reported) {
  PlannedService db(one_with_a_volume);
  db.plan();
  db.hosts["a"].presence = Presence::away;
  db.change(R"({"Mode": {"Replicated": {"Replicas": 0}}})");
  db.plan();
  db.change(R"({"Mode": {"Replicated": {"Replicas": 1}}})");
  db.plan();
  db.hosts["a"].presence = Presence::lost;
  db.plan();
  EXPECT_THAT(db.tasks(), ElementsAre("? shop:1"));
}

TEST(ServicePlan, a_task_that_is_tried_away_from_its_volume_knows_where_that_was) {
  PlannedService db(one_with_a_volume);
  db.service.homes["rows"] = "a";
  db.hosts["a"].is_schedulable = false;
  db.plan();
  EXPECT_THAT(db.tasks(), ElementsAre("b shop:1"));
  EXPECT_EQ(db.newest().data_on, "a");
  db.hosts["a"].is_schedulable = true;
  db.hosts["b"].presence = Presence::lost;
  db.plan();
  EXPECT_THAT(db.tasks(), ElementsAre("a shop:1"));
}

TEST(ServicePlan, a_task_stays_with_its_volume_when_that_host_rejects_it) {
  PlannedService db(one_with_a_volume);
  for (int round = 0; round < 10; ++round) {
    db.plan();
    db.obey();
    TaskReport& report = db.report_newest("rejected");
    report.container.clear();
    report.waits_for_data = db.newest().host != "c";
    if (report.waits_for_data) report.only_on = {"c"};
  }
  EXPECT_EQ(db.service.last_serial, 2);
}

TEST(UpdatePlan, a_release_keeps_a_running_task_whose_successor_exits_with_0) {
  PlannedService web(R"({"Mode": {"Replicated": {"Replicas": 1}}})");
  web.settle();
  web.change(next_image);
  web.service.release = {1, web.service.index, web.service.revision, true};
  web.plan();
  web.report_newest("complete").is_final = true;
  web.plan();
  EXPECT_EQ(web.service.update.state, "paused");
  EXPECT_TRUE(web.service.tasks.front().is_wanted());
}

TEST(UpdatePlan, a_release_can_replace_a_script_that_hangs) {
  PlannedService script(R"({"Mode": {"Replicated": {"Replicas": 1}}})");
  script.settle();
  script.service.has_completed = true;
  script.change(next_image);
  script.service.release = {1, script.service.index, script.service.revision, true};
  script.plan();
  script.report_newest("complete").is_final = true;
  script.plan();
  EXPECT_EQ(script.service.update.state, "completed");
}

TEST(UpdatePlan, pauses_when_no_host_fits) {
  PlannedService web;
  web.settle();
  web.change(R"({"TaskTemplate": {"Resources": {"Reservations": {"MemoryBytes": 1}}}})");
  web.settle();
  EXPECT_EQ(web.service.update.state, "updating");
  web.now += 5'000;
  web.settle();
  EXPECT_THAT(web.service.update.message, HasSubstr("insufficient memory"));
  EXPECT_THAT(web.tasks(), ElementsAre("? shop:1 ready", "a shop:1", "b shop:1", "c shop:1"));
}

TEST(UpdatePlan, a_paused_update_is_tried_again_and_keeps_its_way_back) {
  PlannedService web(R"({"Mode": {"Replicated": {"Replicas": 1}}})");
  web.settle();
  for (int attempt = 0; attempt < 2; ++attempt) {
    web.change(next_image);
    web.plan();
    web.report_newest("failed");
    web.settle();
    EXPECT_EQ(web.service.update.state, "paused");
  }
  EXPECT_EQ(web.service.previous_spec["TaskTemplate"]["ContainerSpec"]["Image"], "shop:1");
  web.hosts["a"].presence = Presence::lost;
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre(testing::EndsWith(" shop:1")));
}

TEST(UpdatePlan, starts_first_and_one_slot_at_a_time) {
  PlannedService web;
  web.settle();
  web.change(next_image);
  web.plan();
  web.report_newest("starting");
  web.plan();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:1", "a shop:2", "b shop:1", "c shop:1"));
  web.report_newest("running");
  web.plan();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:2", "b shop:1", "b shop:2", "c shop:1"));
  EXPECT_TRUE(web.service.tasks.front().drains);
  web.age = std::chrono::seconds(4);
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:2", "b shop:2", "c shop:2"));
  EXPECT_EQ(web.service.update.state, "updating") << "its last task is monitored for 5 s";
  web.age = std::chrono::seconds(5);
  web.plan();
  EXPECT_EQ(web.service.update.state, "completed");
}

TEST(UpdatePlan, waits_for_its_delay_between_slots) {
  PlannedService web(R"({"UpdateConfig": {"Parallelism": 2, "Delay": 60000000000}})");
  web.settle();
  web.change(next_image);
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:2", "b shop:2", "c shop:1"));
  web.age = std::chrono::seconds(60);
  web.settle();
  EXPECT_THAT(web.tasks(), ElementsAre("a shop:2", "b shop:2", "c shop:2"));
}

TEST(UpdatePlan, stops_a_task_with_a_volume_first_but_only_when_the_next_image_is_there) {
  PlannedService db(one_with_a_volume);
  db.settle();
  db.change(next_image);
  db.plan();
  db.report_newest("preparing");
  db.plan();
  EXPECT_THAT(db.tasks(), ElementsAre("a shop:1", "a shop:2 ready"));
  db.report_newest("ready");
  db.plan();
  db.plan();
  EXPECT_THAT(db.tasks(), ElementsAre("a shop:2 ready")) << "the old one has not stopped yet";
  db.settle();
  EXPECT_THAT(db.tasks(), ElementsAre("a shop:2"));
}

TEST(UpdatePlan, stops_first_where_a_host_s_port_is_in_the_way) {
  PlannedService each(R"({"Mode": {"Replicated": null, "Global": {}},
      "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": 80, "PublishMode": "host"}]}})");
  each.settle();
  each.change(next_image);
  each.plan();
  EXPECT_THAT(each.tasks(), ElementsAre("a shop:1", "a shop:2 ready", "b shop:1", "c shop:1"));
  each.hosts["d"].name = "d";
  each.hosts["b"].is_drained = true;
  each.settle();
  EXPECT_THAT(each.tasks(), ElementsAre("a shop:2", "c shop:2", "d shop:2"));
}

TEST(UpdatePlan, pauses_continues_or_rolls_back_at_a_failure) {
  const auto after_a_failure = [](const char* settings) {
    PlannedService web(settings);
    web.settle();
    web.change(next_image);
    web.plan();
    web.report_newest("failed");
    web.settle();
    return web;
  };
  const PlannedService paused = after_a_failure("{}");
  EXPECT_EQ(paused.service.update.state, "paused");
  EXPECT_THAT(paused.tasks(), ElementsAre("a shop:1", "a shop:2", "b shop:1", "c shop:1"));

  const PlannedService back =
      after_a_failure(R"({"UpdateConfig": {"Parallelism": 1, "FailureAction": "rollback"}})");
  EXPECT_EQ(back.service.update.state, "rollback_completed");
  EXPECT_THAT(back.service.update.message, HasSubstr("due to failure"));
  EXPECT_THAT(back.tasks(), ElementsAre("a shop:1", "b shop:1", "c shop:1"));

  for (const char* settings :
       {R"({"UpdateConfig": {"Parallelism": 1, "FailureAction": "continue"}})",
        R"({"UpdateConfig": {"Parallelism": 1, "MaxFailureRatio": 0.5}})"}) {
    const PlannedService on = after_a_failure(settings);
    EXPECT_EQ(on.service.update.message, "update completed, 1 of its tasks have failed");
    EXPECT_THAT(on.tasks(), ElementsAre("a shop:1", "a shop:2", "b shop:2", "c shop:2"));
  }
}

TEST(UpdatePlan, a_lost_task_s_stand_in_does_not_get_settings_that_have_failed) {
  PlannedService web;
  web.settle();
  web.change(next_image);
  web.plan();
  web.report_newest("failed");
  web.settle();
  web.hosts["c"].presence = Presence::lost;
  web.settle();
  EXPECT_EQ(web.service.revision_of(web.newest()).task.image, "shop:1");
}

TEST(UpdatePlan, a_newer_secret_begins_an_update_and_an_older_one_does_not) {
  PlannedService web;
  web.service.revisions.at(web.service.revision).files["secret/key"] = 5;
  web.settle();
  follow_files(web.service, {{"secret/key", 4}}, 1);
  EXPECT_EQ(web.service.update.state, "");
  follow_files(web.service, {{"secret/key", 6}}, 1);
  web.settle();
  EXPECT_EQ(web.service.update.state, "completed");
  EXPECT_EQ(web.service.last_serial, 6);
}

}  // namespace
}  // namespace dockherd::agent
