#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/json_path.hpp"
#include "tests/unit/compose/written_project.hpp"

namespace dockherd::compose {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

json service_of(const WrittenFiles& files, const ProjectOptions& options = {},
                const Variables& environment = {}) {
  return load_written(files, options, environment).value().model["services"]["web"];
}

TEST(ComposeProject, has_its_override_file_unless_files_are_named) {
  const WrittenFiles files{
      {"compose.yaml",
       "services: {web: {image: a, command: [x, y], ports: ['80:80'], dns: 1.1.1.1}}"},
      {"compose.override.yaml",
       "services: {web: {command: z, ports: ['80:80', '81:81'], dns: !reset []}}"},
      {"other.yaml", "services: {web: {ports: !override ['82:82']}}"}};
  const json web = service_of(files);
  EXPECT_EQ(web["command"], json::array({"z"}));
  EXPECT_EQ(web["ports"].size(), 2u);
  EXPECT_FALSE(web.contains("dns"));
  const json named = service_of(files, {}, {{"COMPOSE_FILE", "compose.yaml:other.yaml"}});
  EXPECT_EQ(named["command"], json::array({"x", "y"}));
  EXPECT_EQ(
      named["ports"],
      json::parse(R"([{"mode": "ingress", "protocol": "tcp", "published": "82", "target": 82}])"));
}

TEST(ComposeProject, extends_and_includes_with_the_paths_of_those_files) {
  const auto model =
      load_written(
          {{"compose.yaml",
            "include: [db/compose.yaml]\nservices: {web: {extends: {file: base/a.yaml, service: "
            "a}, environment: {B: 2}}}"},
           {"base/a.yaml",
            "services: {a: {image: a, environment: [A=1, B=1], volumes: ['./html:/srv']}}"},
           {"db/compose.yaml", "services: {db: {image: 'db:$TAG'}}"},
           {"db/.env", "TAG=17"}})
          .value()
          .model["services"];
  EXPECT_EQ(model["web"]["environment"], json::parse(R"({"A": "1", "B": "2"})"));
  EXPECT_EQ(model["web"]["volumes"][0]["source"], "/shop/base/html");
  EXPECT_EQ(model["web"]["volumes"][0][local_mark], true);
  EXPECT_EQ(model["db"]["image"], "db:17");
}

TEST(ComposeProject, has_the_services_of_its_profiles_and_a_name) {
  const WrittenFiles files{
      {"compose.yaml", "services: {web: {image: a}, debug: {image: a, profiles: [tools]}}"},
      {"Blog.yaml", "services: {web: {image: a}}"}};
  EXPECT_THAT(load_written(files).value().disabled, ElementsAre("debug"));
  EXPECT_TRUE(load_written(files, {}, {{"COMPOSE_PROFILES", "x,tools"}}).value().disabled.empty());
  EXPECT_EQ(load_written(files).value().model["name"], "shop");
  EXPECT_EQ(load_written(files, {}, {{"COMPOSE_PROJECT_NAME", "other"}}).value().model["name"],
            "other");
  EXPECT_EQ(load_written(files, {}, {{"COMPOSE_FILE", "Blog.yaml"}}).value().model["name"], "blog");
}

TEST(ComposeProject, is_refused_with_the_key_and_what_is_expected) {
  const std::vector<std::pair<const char*, const char*>> cases{
      {"{image: a, enviroment: []}", "did you mean \"environment\""},
      {"{image: a, ports: [http]}", "services.web.ports must be a port as 8080:80"},
      {"{image: a, mem_limit: much}", "mem_limit must be a size"},
      {"{image: '${TAG:?name a tag}'}", "name a tag"},
      {"{image: a, depends_on: [db]}", "db"},
      {"{image: a, volumes: ['rows:/data']}", "rows"},
      {"{image: a, extends: web}", "cycle"},
      {"{image: a, env_file: missing.env}", "missing.env"},
      {"{command: x}", "image"}};
  for (const auto& [service, error] : cases) {
    const auto project =
        load_written({{"compose.yaml", std::string("services:\n  web: ") + service}});
    ASSERT_FALSE(project) << service;
    EXPECT_THAT(project.error().message, HasSubstr(error));
  }
}

TEST(ComposeProject, does_not_grow_without_bounds_by_extends) {
  std::string text = "services:\n  a: {image: a, ports: ['1-5000:1-5000']}\n";
  for (int number = 0; number < 100; ++number)
    text += "  s" + std::to_string(number) + ": {extends: a}\n";
  EXPECT_EQ(load_written({{"compose.yaml", text}}).error().code, errc::too_large);
}

}  // namespace
}  // namespace dockherd::compose
