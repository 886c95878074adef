#include "cli/health/diagnosis.hpp"

#include <gmock/gmock.h>

namespace dockherd::cli {
namespace {

/// What doctor has against the networks of these rows of list-nodes.
std::vector<std::string> faults_of_networks(const char* nodes) {
  std::vector<std::string> texts;
  for (const Finding& each : check_herd({{"nodes", json::parse(nodes)}}, {}, "h1")) {
    if (each.check == "networks" && each.verdict != Verdict::ok) texts.push_back(each.text);
  }
  return texts;
}

TEST(Diagnosis, a_lost_host_is_not_said_to_lack_dockherd_net) {
  EXPECT_THAT(faults_of_networks(R"([{"hostname":"h1","links_networks":true},
                                     {"hostname":"h2","state":"lost"}])"),
              testing::IsEmpty());
  EXPECT_THAT(faults_of_networks(R"([{"hostname":"h1","links_networks":true},{"hostname":"h2"}])"),
              testing::ElementsAre(testing::HasSubstr("h2")));
}

TEST(Diagnosis, many_lost_hosts_fit_one_screen) {
  json nodes = json::array();
  for (int i = 0; i < 150; ++i)
    nodes.push_back({{"hostname", "h" + std::to_string(i)}, {"state", "lost"}});
  Findings found = check_herd({{"nodes", nodes}}, {}, "h0");
  std::erase_if(found, [](const Finding& each) { return each.check != "hosts"; });
  ASSERT_EQ(found.size(), 6u);
  EXPECT_EQ(found.back().text, "also away: h5, h6, h7, h8, h9 and 140 more");
}

TEST(Diagnosis, networks_have_a_line_when_dockherd_net_fails_on_all_hosts) {
  EXPECT_THAT(faults_of_networks(R"([{"hostname":"h1","networks_error":"Protocol error"}])"),
              testing::ElementsAre("dockherd-net on h1 fails: Protocol error"));
}

}  // namespace
}  // namespace dockherd::cli
