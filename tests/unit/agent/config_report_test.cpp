#include "agent/config_report.hpp"

#include <gmock/gmock.h>

#include <filesystem>

#include "config/resolve_config.hpp"
#include "tests/fakes/certificates.hpp"
#include "tests/unit/config/written_files.hpp"

namespace dockherd::agent {
namespace {

using testing::AllOf;
using testing::HasSubstr;

const config::Environment machine = {"", "alpha"};

using ConfigReportTest = config::WrittenFiles;

TEST_F(ConfigReportTest, says_what_is_served_and_what_is_wrong_with_the_files) {
  const fakes::TestAuthority authority;
  config::AgentConfig config;
  config.hostname = "alpha";
  config.bus.bind_address = "127.0.0.1";
  config.keys = {trust::HerdKey::generate()};
  config.key_files = {"herd.key"};
  config.tls = authority.issue("server");
  config.tls->authority = authority.file();
  config.agents_port = 7400;
  const ConfigReport good = report_config(config);
  EXPECT_TRUE(good.faults.empty()) << good.text;
  EXPECT_THAT(good.text,
              AllOf(HasSubstr("https://127.0.0.1:8080"), HasSubstr("clients need one by"),
                    HasSubstr("127.0.0.1, port 7400, by TLS with the herd's key")));
  std::filesystem::remove(config.tls->key);
  const ConfigReport bad = report_config(config);
  EXPECT_FALSE(bad.faults.empty());
  EXPECT_THAT(bad.text, AllOf(HasSubstr("tls.key: "), HasSubstr("cannot be read")));
}

TEST_F(ConfigReportTest, says_what_would_be_done_and_which_template_is_broken) {
  write("templates/web.json", "{}");
  config::AgentFlags flags;
  flags.conf = write("conf.json", R"({"main": "x"})");
  const ConfigReport good = report_config(config::resolve_config(flags, machine).value());
  EXPECT_THAT(good.faults, testing::IsEmpty());
  for (const char* expected :
       {"hostname    alpha\n", "unix:///var/run/docker.sock", "http://127.0.0.1:8080", "web: good",
        "gossip      off", "no: without a key, loopback only", "main selected"}) {
    EXPECT_THAT(good.text, HasSubstr(expected));
  }
  write("templates/bad.json", "{");
  const ConfigReport bad = report_config(config::resolve_config(flags, machine).value());
  EXPECT_THAT(bad.faults, testing::Not(testing::IsEmpty()));
  EXPECT_THAT(bad.text, HasSubstr("bad.json: invalid JSON"));
}

TEST_F(ConfigReportTest, says_what_docker_would_make_of_a_template) {
  write("templates/typo.json", R"({"Imge": "busybox"})");
  write("templates/my shop.json", "{}");
  config::AgentFlags flags;
  flags.conf = write("conf.json", "{}");
  const ConfigReport doubtful = report_config(config::resolve_config(flags, machine).value());
  EXPECT_TRUE(doubtful.faults.empty());
  EXPECT_THAT(doubtful.text, HasSubstr("typo: good, but \"Imge\" means nothing to Docker"));
  EXPECT_THAT(doubtful.text, HasSubstr("\"my shop.json\": not used"));
  write("templates/wrong.json", R"({"HostConfig": {"VolumesFrom": ""}})");
  const ConfigReport bad = report_config(config::resolve_config(flags, machine).value());
  EXPECT_FALSE(bad.faults.empty());
  EXPECT_THAT(bad.text, HasSubstr("HostConfig.VolumesFrom must be a list of strings, got \"\""));
}

/// The nearest directory above the working one that holds `file`; tests run in the build tree.
std::optional<std::filesystem::path> find_above(const std::string& file) {
  for (auto directory = std::filesystem::current_path();; directory = directory.parent_path()) {
    if (std::filesystem::exists(directory / file)) return directory / file;
    if (directory == directory.root_path()) return std::nullopt;
  }
}

TEST(Examples, give_what_an_agent_without_files_does) {
  const auto conf = find_above("conf.json.example");
  const auto cluster = find_above("cluster.example");
  ASSERT_TRUE(conf && cluster) << "not run within the source tree";
  config::AgentFlags flags;
  flags.conf = conf->string();
  flags.cluster = cluster->string();
  const auto example = config::resolve_config(flags, machine);
  ASSERT_TRUE(example.has_value()) << example.error().message;
  config::AgentConfig plain = config::resolve_config({}, machine).value();
  plain.templates = example->templates;
  EXPECT_EQ(report_config(*example).text, report_config(plain).text);
  EXPECT_THAT(report_config(*example).faults, testing::IsEmpty());
}

}  // namespace
}  // namespace dockherd::agent
