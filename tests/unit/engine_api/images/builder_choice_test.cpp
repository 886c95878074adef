#include "engine_api/images/builder_choice.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::engine_api {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

HerdNode host(const std::string& name, const std::string& api, bool is_after_0_1 = true) {
  HerdNode node;
  node.view.id = "id-of-" + name;
  node.view.name = name;
  node.view.labels["disk"] = name == "h3" ? "ssd" : "hdd";
  node.api_version = api;
  node.is_after_0_1 = is_after_0_1;
  node.daemon_up = true;
  return node;
}

std::string builder(const std::vector<HerdNode>& nodes,
                    const std::vector<std::string>& constraints = {}) {
  const auto chosen = choose_builder(nodes, constraints);
  return chosen ? chosen->view.name : chosen.error().message;
}

TEST(BuilderChoice, is_the_first_host_with_the_newest_docker) {
  EXPECT_EQ(builder({host("h2", "1.41"), host("h1", "1.41")}), "h1");
  EXPECT_EQ(builder({host("h1", "1.41"), host("h2", "1.51"), host("h3", "1.51")}), "h2");
  EXPECT_EQ(builder({host("h1", "1.9"), host("h2", "1.41")}), "h2");
}

TEST(BuilderChoice, is_a_host_with_the_label_before_others) {
  std::vector<HerdNode> nodes{host("h1", "1.51"), host("h2", "1.41"), host("h3", "1.41")};
  nodes[2].view.labels[builder_label] = "";
  EXPECT_EQ(builder(nodes), "h3");
}

TEST(BuilderChoice, is_no_host_without_buildkit_or_with_an_older_agent) {
  EXPECT_EQ(builder({host("h1", "1.51", false), host("h2", "1.41")}), "h2");
  EXPECT_THAT(builder({host("h1", "1.38"), host("h2", "1.41", false)}),
              HasSubstr("DOCKER_BUILDKIT=0"));
}

TEST(BuilderChoice, follows_constraints) {
  const std::vector<HerdNode> nodes{host("h1", "1.51"), host("h2", "1.41"), host("h3", "1.41")};
  EXPECT_EQ(builder(nodes, {"node==h2"}), "h2");
  EXPECT_EQ(builder(nodes, {"disk==ssd"}), "h3");
  EXPECT_THAT(builder(nodes, {"node==h4"}), HasSubstr("node==h4"));
  EXPECT_THAT(builder(nodes, {"nonsense"}), HasSubstr("nonsense"));
}

TEST(BuilderChoice, takes_constraints_out_of_the_arguments_of_a_classic_build) {
  Query query{{"t", "a"},
              {"buildargs", R"({"constraint:node":"=h2","A":"b","constraint:x!":"y"})"}};
  EXPECT_THAT(take_constraints(query), ElementsAre("node==h2", "x!=y"));
  EXPECT_EQ(query_value(query, "buildargs"), R"({"A":"b"})");
  Query plain{{"buildargs", R"({"A": "b"})"}};
  EXPECT_THAT(take_constraints(plain), IsEmpty());
  EXPECT_EQ(query_value(plain, "buildargs"), R"({"A": "b"})");
}

TEST(BuilderChoice, reads_constraints_parted_by_commas) {
  EXPECT_THAT(constraints_in(" node==h2 , disk!=ssd,,"), ElementsAre("node==h2", "disk!=ssd"));
  EXPECT_THAT(constraints_in(""), IsEmpty());
}

}  // namespace
}  // namespace dockherd::engine_api
