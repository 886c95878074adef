#include "cli/herd/ssh_destination.hpp"

#include <gmock/gmock.h>

namespace dockherd::cli {
namespace {

TEST(SshDestinations, are_written_as_for_ssh_or_for_docker) {
  const std::pair<const char*, const char*> written[] = {
      {"home-box", "ssh://home-box"},
      {"root@203.0.113.10:2222", "ssh://root@203.0.113.10:2222"},
      {"ssh://ann@example.org@gate/", "ssh://ann@example.org@gate"},
      {"2001:db8::1", "ssh://[2001:db8::1]"},
      {"ssh://[2001:db8::1]:22/run/my.sock", "ssh://[2001:db8::1]:22/run/my.sock"}};
  for (const auto& [text, url] : written) EXPECT_EQ(parse_ssh_destination(text)->url(), url);
  EXPECT_THAT(parse_ssh_destination("ann@web1:2222")->ssh_words({"-v"}),
              testing::ElementsAre("ssh", "-T", "-o", "ConnectTimeout=10", "-v", "-l", "ann", "-p",
                                   "2222", "--", "web1"));
}

TEST(SshDestinations, give_ssh_no_options_and_a_shell_no_commands) {
  for (const char* text :
       {"", "root@", "-oProxyCommand=x", "-l@host", "a b", "a;b", "$(a)@b", "a:port", "a:70000"})
    EXPECT_FALSE(parse_ssh_destination(text)) << text;
  EXPECT_EQ(shell_quoted("it's $HOME"), R"('it'\''s $HOME')");
}

}  // namespace
}  // namespace dockherd::cli
