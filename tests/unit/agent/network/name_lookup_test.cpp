#include "agent/network/name_lookup.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

NetworkMatch match_with(const std::string& network, const std::vector<std::string>& projects) {
  NetworkMatch match{network, {}};
  for (const std::string& project : projects) {
    Endpoint& endpoint = match.endpoints.emplace_back();
    endpoint.project = project;
    endpoint.container.append(project).append("@").append(network).append(" ");
  }
  return match;
}

std::string chosen_for_shop(std::vector<NetworkMatch> matches, bool is_dependency = false) {
  std::string text;
  for (const Endpoint& each : choose_endpoints(std::move(matches), "shop", is_dependency))
    text += each.container;
  return text;
}

TEST(NameLookup, answers_from_one_network_and_prefers_the_own_project) {
  EXPECT_EQ(chosen_for_shop({match_with("a", {"blog"}), match_with("b", {"wiki"})}), "blog@a ");
  EXPECT_EQ(chosen_for_shop({match_with("a", {"blog"}), match_with("b", {"wiki", "shop"})}),
            "shop@b ");
  EXPECT_EQ(chosen_for_shop({match_with("a", {""}), match_with("shop_default", {""})}),
            "@shop_default ");
}

TEST(NameLookup, no_other_project_stands_in_for_a_service_that_is_down) {
  EXPECT_EQ(chosen_for_shop({match_with("a", {"blog", ""}), {"b", {}, true}}), "");
  EXPECT_EQ(chosen_for_shop({match_with("a", {"blog"})}, true), "");
}

}  // namespace
}  // namespace dockherd::agent
