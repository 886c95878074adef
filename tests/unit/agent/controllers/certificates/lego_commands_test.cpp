#include "agent/controllers/certificates/lego_commands.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

LegoOrder order_by_dns() {
  LegoOrder order{
      "*.a.org", Challenge::dns, {}, "KEY", {{"LEGO_EAB_KID", "id"}, {"LEGO_EAB_HMAC", "secret"}}};
  order.settings.email = "me@a.org";
  order.settings.directory = "https://ca.a.org:14000/dir";
  order.settings.dns_provider = "exec";
  order.settings.checks_dns = false;
  return order;
}

TEST(LegoCommands, version_4_has_its_options_before_the_command) {
  ASSERT_EQ(lego_version_in("GLOBAL OPTIONS:\n   --accept-tos, -a"), LegoVersion::v4);
  const LegoArguments words = lego_order_arguments(order_by_dns(), LegoVersion::v4, "/f");
  EXPECT_EQ(words.back(), "run");
  EXPECT_THAT(words, testing::IsSupersetOf({"--dns.disable-cp", "--kid=id", "--hmac=secret"}));
  EXPECT_EQ(lego_account_files(order_by_dns(), LegoVersion::v4)
                .at("accounts/ca.a.org_14000/me@a.org/keys/me@a.org.key"),
            "KEY");
}

TEST(LegoCommands, version_5_has_other_options_and_files) {
  ASSERT_EQ(lego_version_in("GLOBAL OPTIONS:\n   --help, -h"), LegoVersion::v5);
  const LegoArguments words = lego_order_arguments(order_by_dns(), LegoVersion::v5, "/f");
  EXPECT_EQ(words.front(), "run");
  EXPECT_THAT(words, testing::IsSupersetOf({"--dns.propagation.disable-ans", "--eab"}));
  EXPECT_THAT(words, testing::Not(testing::Contains("--kid=id")));
  const auto files = lego_account_files(order_by_dns(), LegoVersion::v5);
  EXPECT_EQ(files.at("accounts/ca.a.org_14000/me@a.org/me@a.org.key"), "KEY");
  EXPECT_TRUE(files.contains("accounts/ca.a.org_14000/me@a.org/account.json"));
  EXPECT_THAT(lego_registration(order_by_dns(), "/f").at(1),
              testing::Contains("--private-key=/f/accounts/ca.a.org_14000/me@a.org/me@a.org.key"));
}

TEST(LegoErrors, are_the_last_entry_and_say_whether_the_authority_was_asked) {
  const Error refused = lego_error(
      "2026/01/02 03:04:05 [INFO] [a.org] acme: Obtaining bundled SAN certificate\n"
      "2026/01/02 03:04:06 Could not obtain certificates:\n"
      "\terror: one or more domains had a problem:\n[a.org] acme: error: 400 :: no address\n");
  EXPECT_EQ(refused.message, "[a.org] acme: error: 400 :: no address");
  EXPECT_EQ(refused.code, errc::declined);
  EXPECT_EQ(lego_error("2026/01/02 03:04:05 Could not create client: EOF\n").code, errc::not_sent);
}

TEST(LegoErrors, are_read_from_the_json_of_version_5) {
  const std::string begun = R"({"level":"INFO","msg":"Obtaining bundled SAN certificate."})"
                            "\n";
  const Error failed =
      lego_error(begun + R"({"level":"ERROR","msg":"Error","error":"no\naddress"})");
  EXPECT_EQ(failed.message, "no address");
  EXPECT_EQ(failed.code, errc::declined);
  EXPECT_EQ(lego_error(begun + R"({"level":"WARN","msg":"retry: 429"})").message, "retry: 429");
}

}  // namespace
}  // namespace dockherd::agent
