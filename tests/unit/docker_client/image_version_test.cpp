#include "docker_client/image_version.hpp"

#include <gtest/gtest.h>

namespace dockherd::docker_client {
namespace {

json reproducible_build() {
  return json::parse(R"({"Id": "sha256:1", "Created": "1970-01-01T00:00:00Z",
      "RootFS": {"Layers": ["sha256:a"]},
      "Config": {"Env": ["MODE=old"], "User": "", "Healthcheck": {"Test": ["CMD", "true"]}}})");
}

TEST(ImageVersion, builds_that_differ_in_settings_or_time_are_not_the_same) {
  json other_settings = reproducible_build(), other_time = reproducible_build();
  other_settings["Config"]["Env"][0] = "MODE=new";
  other_time["Created"] = "2026-01-01T00:00:00Z";
  EXPECT_FALSE(is_same_build(reproducible_build(), other_settings));
  EXPECT_FALSE(is_same_build(reproducible_build(), other_time));
  EXPECT_FALSE(is_same_build(json(), reproducible_build()));
}

TEST(ImageVersion, one_build_is_the_same_however_a_daemon_shows_it) {
  json elsewhere = reproducible_build();
  elsewhere["Id"] = "sha256:2";
  elsewhere["Config"].erase("User");
  elsewhere["Config"]["Healthcheck"]["StartInterval"] = 1'000'000;
  EXPECT_TRUE(is_same_build(reproducible_build(), elsewhere));
}

}  // namespace
}  // namespace dockherd::docker_client
