#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "config/resolve_config.hpp"
#include "tests/fakes/certificates.hpp"

namespace dockherd::config {
namespace {

using testing::AllOf;
using testing::HasSubstr;

const Environment tls_machine = {"", "alpha"};

Result<AgentConfig> merged_conf(const std::string& conf, const AgentFlags& flags = {},
                                const Environment& environment = tls_machine) {
  return merge_config(flags, parse_conf_file(conf, "/etc/dockherd/conf.json").value(),
                      parse_cluster_file("", "cluster.yaml").value(), environment);
}

std::string refusal(const std::string& conf, const AgentFlags& flags = {}) {
  const auto config = merged_conf(conf, flags);
  return config ? "" : config.error().message;
}

TEST(TlsConf, paths_begin_at_the_file) {
  const AgentConfig config = merged_conf(R"({"key": "herd.key", "agentsPort": 7400,
                 "tls": {"cert": "cert.pem", "key": "/keys/key.pem", "client_ca": "ca.pem"},
                 "docker": "tcp://10.0.0.7", "dockerTls": {"ca": "docker/ca.pem"}})")
                                 .value();
  ASSERT_TRUE(config.tls);
  EXPECT_EQ(config.tls->certificate, "/etc/dockherd/cert.pem");
  EXPECT_EQ(config.tls->key, "/keys/key.pem");
  EXPECT_EQ(config.tls->authority, "/etc/dockherd/ca.pem");
  EXPECT_EQ(config.agents_port, 7400);
  ASSERT_TRUE(config.docker_tls);
  EXPECT_EQ(config.docker_tls->authority, "/etc/dockherd/docker/ca.pem");
  EXPECT_EQ(config.docker_tls->certificate, "");
  EXPECT_EQ(config.docker, "tcp://10.0.0.7:2376") << "Docker's port for TLS";
  EXPECT_TRUE(config.docker_by_tls());
}

TEST(TlsConf, flags_go_before_the_file) {
  AgentFlags flags;
  flags.tls_cert = "flag.pem";
  flags.tls_client_ca = "ca.pem";
  const AgentConfig config =
      merged_conf(R"({"key": "herd.key", "tls": {"cert": "cert.pem", "key": "key.pem"}})", flags)
          .value();
  EXPECT_EQ(config.tls->certificate, "flag.pem");
  EXPECT_EQ(config.tls->key, "/etc/dockherd/key.pem");
  EXPECT_EQ(config.tls->authority, "ca.pem");
}

TEST(TlsConf, what_is_not_understood_is_named) {
  for (const auto& [conf, named] :
       {std::pair{R"({"tls": {"certificate": "x"}})", "tls.certificate"},
        std::pair{R"({"tls": {"cert": ""}})", "tls.cert must be a path"},
        std::pair{R"({"tls": "cert.pem"})", "tls must be an object"},
        std::pair{R"({"dockerTls": {"client_ca": "x"}})", "dockerTls.client_ca"},
        std::pair{R"({"agentsPort": 0})", "agentsPort"}}) {
    const auto read = parse_conf_file(conf, "conf.json");
    ASSERT_FALSE(read) << conf;
    EXPECT_THAT(read.error().message, AllOf(HasSubstr("conf.json"), HasSubstr(named)));
  }
}

TEST(TlsConf, without_a_key_agents_could_not_call_each_other) {
  EXPECT_THAT(refusal(R"({"tls": {"cert": "c", "key": "k"}})"), HasSubstr("tls needs a key"));
}

TEST(TlsConf, who_asks_for_certificates_may_be_reached_from_anywhere) {
  const std::string asking =
      R"({"key": "k", "http": "0.0.0.0:8443", "tls": {"cert": "c", "key": "k", "client_ca": "a"}})";
  EXPECT_EQ(refusal(asking), "");
  const std::string unasking =
      R"({"key": "k", "http": "0.0.0.0:8443", "tls": {"cert": "c", "key": "k"}})";
  EXPECT_THAT(refusal(unasking), AllOf(HasSubstr("http must be loopback"), HasSubstr("client_ca")));
  EXPECT_THAT(refusal(R"({"key": "k", "http": "0.0.0.0:8080"})"), HasSubstr("must be loopback"));
}

TEST(TlsConf, the_environment_is_read_as_the_docker_command_reads_it) {
  const fakes::TestAuthority directory;
  std::ofstream(directory.directory() / "ca.pem") << "x";
  std::ofstream(directory.directory() / "key.pem") << "x";
  const Environment environment = {"tcp://10.0.0.7", "alpha", true, directory.directory().string()};
  const AgentConfig config = merged_conf("{}", {}, environment).value();
  EXPECT_EQ(config.docker, "tcp://10.0.0.7:2376");
  ASSERT_TRUE(config.docker_by_tls());
  EXPECT_EQ(config.docker_tls->authority, directory.directory() / "ca.pem");
  EXPECT_EQ(config.docker_tls->certificate, "") << "it is not there";
  EXPECT_EQ(config.docker_tls->key, directory.directory() / "key.pem");
  const AgentConfig file = merged_conf(R"({"dockerTls": {}})", {}, environment).value();
  EXPECT_EQ(file.docker_tls->authority, "") << "the file goes before";
  const AgentConfig local = merged_conf(R"({"docker": "unix:///x"})", {}, environment).value();
  EXPECT_FALSE(local.docker_by_tls());
}

}  // namespace
}  // namespace dockherd::config
