#include "agent/controllers/projects/image_cleanup.hpp"

#include <gmock/gmock.h>

#include "agent/controllers/projects/build_cache.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

class OldImages : public testing::Test {
 protected:
  std::vector<std::string> removable_after(Duration time) {
    circumstances.now += time;
    return cleanup.removable(images, pulled, circumstances);
  }
  void need(const std::set<std::string>& names) {
    cleanup.set_needed({{"shop", names}}, circumstances.now);
  }

  ImageCleanup cleanup{TimePoint()};
  ImageCleanup::Circumstances circumstances;
  std::vector<LocalImage> images;
  std::vector<PulledImage> pulled;
};

TEST_F(OldImages, go_soon_after_their_release_unless_they_are_a_user_s) {
  images = {{"1", {"app:build-f1"}, "f1"},
            {"2", {"app:build-7"}, "f2"},
            {"3", {"redis:6", "mine:latest", "dockherd-release:p"}, "f3"},
            {"4", {"nginx:1"}, "f4"},
            {"5", {"app:build-f5"}, "f5", true}};
  pulled = {{"redis:6", "f3", true, true}, {"nginx:1", "other", true, true}};
  need({"app:build-f1", "app:build-7", "app:build-f5", "docker.io/library/redis:6", "nginx:1",
        "dockherd-release:p"});
  EXPECT_THAT(removable_after(1000h), IsEmpty());
  need({"app:build-f9", "redis:7", "nginx:2"});
  EXPECT_THAT(removable_after(1s), IsEmpty());
  EXPECT_THAT(removable_after(10s), ElementsAre("app:build-f1", "redis:6", "dockherd-release:p"));
}

TEST_F(OldImages, stay_for_a_week_after_their_project_whatever_others_use) {
  images = {{"1", {"postgres:latest"}, "f1"}};
  pulled = {{"postgres:latest", "f1", true, true}};
  need({"postgres"});
  cleanup.set_needed({{"shop", {"postgres-exporter:1"}}, {"blog", {"postgres:15"}}},
                     circumstances.now);
  EXPECT_THAT(removable_after(6 * 24h), IsEmpty());
  EXPECT_THAT(removable_after(25h), ElementsAre("postgres:latest"));
}

TEST_F(OldImages, wait_for_a_release_and_for_hosts_that_may_know_of_one) {
  images = {{"1", {"app:build-f1"}, "f1"}};
  need({"app:build-f0"});
  circumstances.is_disk_full = true;
  EXPECT_THAT(removable_after(0s), IsEmpty());
  EXPECT_THAT(removable_after(59min), IsEmpty());
  circumstances.has_all_hosts = false;
  EXPECT_THAT(removable_after(2min), IsEmpty());
  circumstances.has_all_hosts = true;
  EXPECT_THAT(removable_after(0s), ElementsAre("app:build-f1"));
}

TEST_F(OldImages, go_by_their_ids_when_a_pull_has_taken_a_tag_that_is_the_user_s) {
  images = {{"1", {}, "f1"},
            {"2", {"app:latest"}, "f2"},
            {"3", {}, "f3"},
            {"4", {}, "f4"},
            {"5", {}, "f5"}};
  pulled = {{"app:latest", "f1", false, true},
            {"app:latest", "f2", false, true},
            {"db:1@sha256:d", "f4", true, true},
            {"plain:latest", "f5", true, false}};
  need({"app", "db:1@sha256:d"});
  EXPECT_THAT(removable_after(1h), ElementsAre("1"));
  images.erase(images.begin());
  need({"app:2", "db:2@sha256:e"});
  EXPECT_THAT(removable_after(1000h), ElementsAre("4"));
}

TEST(OldBuildCache, is_what_the_herd_has_created_and_a_removed_build_has_used_last) {
  const auto record = [](const char* id, int created, int used) {
    const auto time = [](int minute) {
      return "1970-01-01T00:0" + std::to_string(minute) + ":30Z";
    };
    return json{{"ID", id}, {"CreatedAt", time(created)}, {"LastUsedAt", time(used)}};
  };
  const json records{record("old", 1, 1), record("shared", 1, 3), record("users", 0, 1),
                     record("reused", 1, 5), record("new", 3, 3)};
  EXPECT_THAT(
      unneeded_cache_records(records, {{"a", 60'000, 119'000, true}, {"b", 180'000, 239'000}}),
      ElementsAre("old"));
}

}  // namespace
}  // namespace dockherd::agent
