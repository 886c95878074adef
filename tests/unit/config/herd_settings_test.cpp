#include "config/herd_settings.hpp"

#include <gmock/gmock.h>

#include "config/settings_store.hpp"
#include "tests/unit/config/written_files.hpp"

namespace dockherd::config {
namespace {

using testing::HasSubstr;

/// `before` with these changes, made at that time.
HerdSettings settings_with(const json& values, std::int64_t time, HerdSettings before = {}) {
  const auto changes = before.changes(values, time);
  EXPECT_TRUE(changes) << changes.error().message;
  if (changes) before.merge(*changes);
  return before;
}

TEST(HerdSettings, of_two_sides_of_a_split_merge_to_the_same_in_any_order) {
  const HerdSettings common =
      settings_with({{"setting/strategy", "binpack"}, {"host/a", json::object()}}, 10);
  const HerdSettings left =
      settings_with({{"host/a", nullptr}, {"host/b", {{"ssh", "left"}}}}, 20, common);
  const HerdSettings right =
      settings_with({{"setting/strategy", "spread"}, {"host/b", {{"ssh", "right"}}}}, 20, common);
  HerdSettings one = left, other = right;
  EXPECT_NE(one.sum(), other.sum());
  EXPECT_TRUE(one.merge(right));
  EXPECT_TRUE(other.merge(left));
  EXPECT_EQ(one.sum(), other.sum());
  EXPECT_FALSE(one.merge(common)) << "what was removed does not come back";
  EXPECT_FALSE(one.values_of("host").contains("a"));
  EXPECT_EQ(one.values_of("setting")["strategy"], "spread");
}

TEST(HerdSettings, take_a_change_from_a_host_whose_clock_is_behind) {
  const HerdSettings early = settings_with({{"setting/strategy", "binpack"}}, 1'000'000);
  EXPECT_EQ(
      settings_with({{"setting/strategy", "spread"}}, 5, early).values_of("setting")["strategy"],
      "spread");
}

TEST(HerdSettings, refuse_what_an_agent_could_not_use) {
  const std::vector<std::tuple<std::string, json, std::string>> refusals{
      {"setting/strategi", "spread", "strategy"},
      {"setting/strategy", "best", "binpack"},
      {"setting/networkPort", 7411, "not a herd-wide setting"},
      {"setting/entryPort", "many", "entryPort"},
      {"host/a b", json::object(), "name"},
      {"host/a", {{"address", "127.0.0.1"}}, "other hosts can reach"},
      {"user/ann", {{"role", "boss"}}, "role"},
      {"token/ann/123", {{"id", "t1"}}, "sha256"},
      {"other", 1, "must begin with"}};
  for (const auto& [key, value, words] : refusals) {
    const auto changes = HerdSettings().changes({{key, value}}, 1);
    ASSERT_FALSE(changes) << key;
    EXPECT_THAT(changes.error().message, HasSubstr(words));
  }
}

TEST(HerdSettings, keep_what_newer_versions_have_set_and_complain_of_it) {
  const json entries{
      {"setting/later", {5, true}}, {"setting/strategy", {5, "binpack"}}, {"secret/x", {5, 1}}};
  json damaged = entries;
  damaged["setting/entryPort"] = {"soon", 1};
  const HerdSettings settings = HerdSettings::from_json(damaged);
  EXPECT_EQ(settings.to_json(), entries);
  NodeOptions options;
  EXPECT_THAT(settings.apply_to(options), testing::ElementsAre(HasSubstr("later")));
  EXPECT_EQ(options.strategy, placement::Strategy::binpack);
}

TEST(HerdSettings, overrule_the_users_file) {
  const std::string first(64, 'a'), second(64, 'b'), third(64, 'c');
  const trust::User admin{trust::Role::admin, {{"t1", first, ""}, {"t2", second, ""}}, {}, {}};
  HerdSettings settings = settings_with({{"user/ann", {{"role", "viewer"}}},
                                         {"token/ann/" + first, nullptr},
                                         {"token/ann/" + third, {{"id", "t3"}}},
                                         {"user/bob", nullptr},
                                         {"token/bob/" + third, {{"id", "t3"}}}},
                                        1);
  settings.merge(HerdSettings::from_json({{"user/eve", {1, {{"role", "of a later version"}}}}}));
  const trust::Users users = settings.applied_to(
      trust::Users{{"ann", admin}, {"bob", admin}, {"eve", admin}, {"root", admin}});
  EXPECT_THAT(users, testing::ElementsAre(testing::Key("ann"), testing::Pair("root", admin)));
  EXPECT_EQ(users.at("ann").role, trust::Role::viewer);
  EXPECT_THAT(users.at("ann").tokens,
              testing::ElementsAre(admin.tokens[1], trust::StoredToken{"t3", third, ""}));
}

TEST(HerdSettings, overrule_the_tunnels_hosts) {
  const HerdSettings settings =
      settings_with({{"host/a", nullptr}, {"host/b", {{"address", "203.0.113.2"}}}}, 1);
  EXPECT_EQ(settings.applied_to(TunnelHosts{{"a", "203.0.113.1"}, {"c", ""}}),
            (TunnelHosts{{"b", "203.0.113.2"}, {"c", ""}}));
}

class SettingsStoreTest : public WrittenFiles {
 protected:
  void SetUp() override { ASSERT_TRUE(SettingsStore::open(directory_, {"old"})->merge(settings)); }
  /// As an agent with these keys does at its start.
  bool starts_with(std::vector<std::string> keys) {
    const auto store = SettingsStore::open(directory_, std::move(keys));
    return store && store->note_keys() && store->settings().sum() == settings.sum();
  }

  const HerdSettings settings = settings_with({{"user/ann", {{"role", "admin"}}}}, 1);
};

TEST_F(SettingsStoreTest, goes_through_a_change_of_the_key_and_not_into_another_herd) {
  EXPECT_FALSE(starts_with({"new"}));
  EXPECT_TRUE(starts_with({"old", "new"}));
  EXPECT_TRUE(starts_with({"new"}));
  EXPECT_FALSE(starts_with({"old"}));
}

TEST_F(SettingsStoreTest, takes_another_key_once_when_it_is_told_to) {
  write("same-herd", "");
  EXPECT_TRUE(starts_with({"new"}));
  EXPECT_FALSE(starts_with({"third"}));
}

TEST_F(SettingsStoreTest, that_is_damaged_stops_the_start) {
  write("herd-settings.json", R"({"keys": ["old"], "entr)");
  EXPECT_THAT(SettingsStore::open(directory_, {"old"}).error().message, HasSubstr("is damaged"));
}

TEST_F(SettingsStoreTest, does_not_take_what_it_cannot_write) {
  auto store = SettingsStore::open(directory_ / "absent", {});
  EXPECT_FALSE(store->merge(settings));
  EXPECT_EQ(store->settings().sum(), HerdSettings().sum());
}

}  // namespace
}  // namespace dockherd::config
