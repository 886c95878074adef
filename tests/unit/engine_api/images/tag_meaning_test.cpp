#include "engine_api/images/tag_meaning.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "engine_api/images/architecture.hpp"

namespace dockherd::engine_api {

namespace {

using testing::ElementsAre;

/// An inspection of app:live. `made` and `tagged` are days of one month; 0: not known.
HostAnswer tagged_image(const std::string& layer, int made, int tagged,
                        json digests = json::array()) {
  const auto day = [](int number) {
    return number == 0 ? "0001-01-01T00:00:00Z"
                       : "2026-01-0" + std::to_string(number) + "T00:00:00Z";
  };
  const json image{{"Created", day(made)},
                   {"RepoTags", json::array({"app:live"})},
                   {"RepoDigests", std::move(digests)},
                   {"RootFS", {{"Layers", json::array({layer})}}},
                   {"Metadata", {{"LastTagTime", day(tagged)}}}};
  return {"", 200, dump_json(image)};
}

std::vector<std::size_t> up_to_date(const std::vector<HostAnswer>& answers) {
  return hosts_up_to_date(std::vector<HerdNode>(answers.size()), answers);
}

TEST(TagMeaning, is_the_image_that_got_the_tag_last_even_an_older_one) {
  EXPECT_THAT(
      up_to_date({tagged_image("new", 2, 2), tagged_image("new", 2, 2), tagged_image("old", 1, 3)}),
      ElementsAre(2));
}

TEST(TagMeaning, is_that_of_most_hosts_where_daemons_keep_no_time) {
  EXPECT_THAT(
      up_to_date({tagged_image("new", 2, 0), tagged_image("old", 1, 0), tagged_image("old", 1, 0)}),
      ElementsAre(1, 2));
  EXPECT_THAT(up_to_date({tagged_image("old", 1, 0), tagged_image("new", 2, 0)}), ElementsAre(1));
}

TEST(TagMeaning, imports_of_one_archive_are_one_image) {
  EXPECT_THAT(up_to_date({tagged_image("same", 1, 1), tagged_image("same", 2, 2)}),
              ElementsAre(0, 1));
}

TEST(TagMeaning, each_architecture_has_its_own) {
  std::vector<HerdNode> hosts(2);
  hosts[0].facts.architecture = "x86_64";
  hosts[1].facts.architecture = "aarch64";
  const std::vector answers{tagged_image("amd", 1, 1), tagged_image("arm", 2, 2)};
  EXPECT_THAT(hosts_up_to_date(hosts, answers), ElementsAre(0, 1));
  const json image{{"Os", "linux"}, {"Architecture", "amd64"}};
  EXPECT_TRUE(runs_natively(image, hosts[0]));
  EXPECT_FALSE(runs_natively(image, hosts[1]));
}

TEST(TagMeaning, a_copy_shows_the_digest_that_another_host_knows) {
  const json digests = json::array({"app@sha256:" + std::string(64, 'a')});
  const std::vector answers{tagged_image("same", 1, 0), tagged_image("same", 1, 0, digests)};
  EXPECT_EQ(json::parse(inspection_with_digests(answers, {0, 1}))["RepoDigests"], digests);
}

TEST(TagMeaning, stays_with_an_older_image_that_got_it_back_while_the_builder_was_away) {
  HostAnswer previous = tagged_image("old", 1, 3);
  json image = json::parse(previous.body);
  image["RepoTags"].push_back("app:previous");  // So the classic store's time may be that tag's.
  previous.body = dump_json(image);
  EXPECT_THAT(up_to_date({tagged_image("new", 2, 2), previous, previous}), ElementsAre(1, 2));
}

}  // namespace

}  // namespace dockherd::engine_api
