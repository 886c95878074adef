// What a host answers by itself alone.
#include "agent/actions/own_answers.hpp"

#include <gmock/gmock.h>
#include <stdlib.h>

#include <fstream>

#include "base/limits.hpp"
#include "base/version.hpp"
#include "tests/unit/agent/node_herd.hpp"

namespace dockherd::agent {
namespace {

using testing::HasSubstr;

TEST(OwnAnswers, a_caller_is_told_who_he_is) {
  const trust::Principal ann{"ann", trust::Role::operator_};
  EXPECT_EQ(encode_whoami(ann, true, "host1"),
            R"({"name":"ann","role":"operator","asks_users":true,"hostname":"host1","version":")" +
                version() + R"("})");
  EXPECT_THAT(encode_whoami({}, false, "host1"), HasSubstr(R"("name":null,"role":"admin")"));
}

class TemplatesOfNode : public NodeHerd {
 public:
  ~TemplatesOfNode() override { std::filesystem::remove_all(templates); }

 protected:
  TemplatesOfNode() {
    std::string pattern = (std::filesystem::temp_directory_path() / "templates-XXXXXX").string();
    templates = ::mkdtemp(pattern.data());
  }

  void write(const std::string& file, const std::string& text) {
    std::ofstream(templates / file) << text;
  }
};

TEST_F(TemplatesOfNode, are_listed_with_what_is_wrong_with_them) {
  write("web.json", R"({"image":"busybox","Env":["A={n}"]})");
  write("bare.json", "{} // the image comes with the request");
  write("broken.json", "{");
  write("my shop.json", "{}");
  start(1);
  const json listed = ask(1, {{"action", "list-templates"}}).body.at("templates");
  ASSERT_EQ(listed.size(), 4u);
  EXPECT_EQ(listed[0], json::parse(R"({"name":"bare","image":null,"body":{}})"));
  EXPECT_EQ(listed[1]["name"], "broken");
  EXPECT_THAT(listed[1].at("error").get<std::string>(), HasSubstr("broken.json"));
  EXPECT_EQ(listed[2]["image"], "busybox");
  EXPECT_EQ(listed[2]["body"]["Env"][0], "A={n}");
  EXPECT_EQ(listed[3]["name"], "my shop.json");
  EXPECT_THAT(listed[3].at("error").get<std::string>(), HasSubstr("not used"));
  // The receiver's own, so also for a peer that asks nobody else.
  const json by_bus = ask_by_bus(
      1, {{"dockherd", "request"}, {"scope", "local"}, {"body", {{"action", "list-templates"}}}});
  EXPECT_EQ(by_bus["body"]["templates"], listed);
}

TEST_F(TemplatesOfNode, that_are_too_much_for_one_list_are_named) {
  const std::string long_text(limits::template_bytes - 100, 'x');
  for (const char name : {'a', 'b', 'c', 'd', 'e', 'f'}) {
    write(std::string(1, name) + ".json", R"({"Image":")" + long_text + "\"}");
  }
  const json listed = json::parse(encode_templates(TemplateStore(templates)))["templates"];
  ASSERT_EQ(listed.size(), 6u);
  EXPECT_TRUE(listed[0].contains("body"));
  EXPECT_THAT(listed[5].at("error").get<std::string>(), HasSubstr("too long"));
}

}  // namespace
}  // namespace dockherd::agent
