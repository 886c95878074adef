#include "agent/controllers/standby/backup_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

constexpr std::int64_t hour = 3'600, midnight = hour * 24 * 20'000;

VolumeGroup backed_up_daily() {
  VolumeGroup group;
  group.owner = "ann";
  group.volumes["db"].policy = {{"dockherd.backup", "@daily"}, {"dockherd.backup.keep", "daily=2"}};
  group.volumes["cache"];
  group.backup.scheduled = midnight - hour;
  return group;
}

TEST(BackupPlan, a_backup_that_was_missed_is_due_once_and_then_overdue) {
  VolumeGroup group = backed_up_daily();
  const auto policy = group.policy();
  EXPECT_EQ(next_backup_attempt(group, policy), midnight);
  EXPECT_EQ(overdue_backup(group, policy, midnight + 5 * hour), 0);
  EXPECT_EQ(overdue_backup(group, policy, midnight + 7 * hour), midnight);
  group.backup.attempted = midnight + 600;
  EXPECT_EQ(next_backup_attempt(group, policy), midnight + 1'200);
  group.backup.attempted = group.backup.succeeded = midnight + 50 * hour;
  EXPECT_EQ(next_backup_attempt(group, policy), midnight + 72 * hour);
}

TEST(BackupPlan, forgets_only_this_volume_s_scheduled_snapshots) {
  EXPECT_EQ(forget_command(backed_up_daily(), "our herd"),
            "restic forget --quiet --group-by=host --host=our-herd "
            "--tag=scheduled,owner=ann,volume=db,volumes=cache+db --keep-daily=2");
}

TEST(BackupPlan, an_owner_s_label_becomes_no_option_and_no_further_tag) {
  VolumeGroup group = backed_up_daily();
  group.owner = "x --tag=a,b\n";
  for (const std::string& command :
       {backup_command(group, "herd", true), forget_command(group, "herd")})
    EXPECT_THAT(command, testing::HasSubstr("owner=x%20--tag%3Da%2Cb%0A"));
}

TEST(BackupPlan, latest_is_refused_when_it_could_be_another_herd_s_or_user_s) {
  const auto called = [](const Snapshot& last, const std::string& wanted) {
    const auto found = snapshot_called({{"a1", "", "ours", "ann", {}}, last}, wanted, "db");
    return found ? found->id : found.error().message;
  };
  EXPECT_EQ(called({"a2", "", "ours", "ann", {}}, "latest"), "a2");
  EXPECT_THAT(called({"a2", "", "theirs", "ann", {}}, "latest"),
              testing::HasSubstr("several herds"));
  EXPECT_THAT(called({"a2", "", "ours", "bob", {}}, ""), testing::HasSubstr("several herds"));
  EXPECT_EQ(called({"a2", "", "theirs", "ann", {}}, "a1"), "a1");
  EXPECT_EQ(called({"a2", "", "ours", "ann", {}}, "a"), "several snapshots begin with a");
  EXPECT_THAT(called({"a2", "", "ours", "ann", {}}, "b"),
              testing::HasSubstr("no snapshot b of db"));
}

TEST(BackupPlan, restic_s_complaint_is_plain_text_in_old_and_new_versions) {
  EXPECT_EQ(restic_complaint("open repository\nFatal: no config\nIs it there?\n"),
            "Fatal: no config Is it there?");
  EXPECT_EQ(restic_complaint(
                R"({"message_type":"exit_error","message":"Fatal: no config\nIs it there?"})"),
            "Fatal: no config Is it there?");
}

TEST(BackupPlan, restic_s_retries_are_left_out_unless_it_says_nothing_else) {
  const std::string retry = "Load(<data/67>) returned error, retrying after 1s: no such file";
  std::string retries = "ch file\n";  // The helper keeps only the end of a long output.
  for (int count = 0; count < 20; ++count) retries += retry + "\n";
  EXPECT_EQ(restic_complaint(retries + "error for tree 87:\n  no such file\n" +
                             "Fatal: repository contains errors\n"),
            "error for tree 87: no such file Fatal: repository contains errors");
  EXPECT_EQ(restic_complaint(retry + "\n"), retry);
  EXPECT_EQ(restic_complaint(retry), retry);
}

TEST(BackupPlan, a_restore_says_what_it_replaces_and_when_a_failover_would_lose_less) {
  EXPECT_THAT(
      restore_notes("db", "", false, false),
      testing::ElementsAre(testing::HasSubstr("db is new, and docker compose adds no labels")));
  EXPECT_THAT(restore_notes("db", "a", true, false),
              testing::ElementsAre(testing::HasSubstr("db exists")));
  EXPECT_EQ(restore_notes("db", "a", false, false).size(), 1u);
  EXPECT_THAT(restore_notes("db", "a", false, true).back(),
              testing::EndsWith("dockherd failover db"));
}

TEST(BackupPlan, reads_the_secret_as_people_save_it) {
  const auto repository = read_repository(
      "\xEF\xBB\xBF# ours\r\nexport RESTIC_REPOSITORY=/mnt/backups\r\nRESTIC_PASSWORD='pa$s "
      "word'\r\n",
      "s");
  ASSERT_TRUE(repository) << repository.error().message;
  EXPECT_EQ(repository->folder, "/mnt/backups");
  EXPECT_EQ(repository->variables.at("RESTIC_PASSWORD"), "pa$s word");
}

TEST(BackupPlan, no_error_shows_a_password) {
  for (const char* text :
       {"hunter22", "RESTIC_PASSWORD=hunter22", "RESTIC_REPOSITORY=/a\nRESTIC_PASSWORD=x$hunter22",
        "RESTIC_REPOSITORY=here\nRESTIC_PASSWORD=hunter22", "RESTIC_PASSWORD='hunter22"}) {
    const auto repository = read_repository(text, "s");
    ASSERT_FALSE(repository) << text;
    EXPECT_THAT(repository.error().message, testing::Not(testing::HasSubstr("hunter")));
  }
  const auto rest = read_repository(
      "RESTIC_REPOSITORY=rest:https://ann:hunter22@nas/\nRESTIC_PASSWORD=sesame7", "s");
  EXPECT_EQ(rest->without_secrets("https://ann:hunter22@nas/ and sesame7"),
            "https://***@nas/ and ***");
}

TEST(BackupPlan, leaves_out_snapshots_of_other_programs) {
  const auto snapshots = read_snapshots(R"([
    {"id": "b2", "time": "2026-01-01T03:00:00+02:00", "paths": ["/dockherd/volumes/db"], "tags": ["owner=ann", "scheduled"]},
    {"id": "c3", "time": "2026-01-01T00:00:00Z", "paths": ["/home", "/dockherd/volumes/../x y"]},
    {"id": "a1", "time": "2026-01-01T02:00:00Z", "paths": ["/dockherd/volumes/db"]}])");
  ASSERT_EQ(snapshots.size(), 2u);
  EXPECT_TRUE(snapshots[0].id == "b2" && snapshots[0].owner == "ann" && snapshots[0].is_scheduled);
  EXPECT_THAT(snapshots[1].volumes, testing::ElementsAre("db"));
}

}  // namespace
}  // namespace dockherd::agent
