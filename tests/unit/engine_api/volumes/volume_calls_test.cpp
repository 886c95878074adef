#include <gmock/gmock.h>

#include "placement/volume_home.hpp"
#include "tests/unit/engine_api/herd_on_loopback.hpp"

namespace dockherd::engine_api {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

class VolumesOfTheHerd : public HerdOnLoopback {};

/// A create is followed by an inspection, which has none.
std::string last_body_at(const ScriptedHost& host) {
  const auto last = std::find_if(host.seen.rbegin(), host.seen.rend(),
                                 [](const auto& each) { return !each.body.empty(); });
  return last == host.seen.rend() ? "{}" : last->body;
}

TEST_F(VolumesOfTheHerd, those_of_one_name_are_one) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    host("h1").volumes = {{"data", "local"}};
    host("h2").volumes = {{"data", "local"}, {"own", "local"}};
    const auto list_answer = co_await ask("GET", "/v1.41/volumes");
    const json list = parsed(list_answer.body);
    EXPECT_EQ(list["Volumes"].size(), 2u);
    EXPECT_EQ(list["Volumes"][0]["Nodes"], json({"h1", "h2"}));
    const auto volume_answer = co_await ask("GET", "/volumes/own");
    const json volume = parsed(volume_answer.body);
    EXPECT_EQ(volume["Nodes"], json({"h2"}));
    const auto nope = co_await ask("GET", "/volumes/nope");
    EXPECT_EQ(nope.status, 404);
  });
}

TEST_F(VolumesOfTheHerd, a_new_one_is_made_on_every_host_of_the_pool) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    herd.node("h3").daemon_up = false;
    const auto answer = co_await ask("POST", "/volumes/create", R"({"Name":"data"})");
    EXPECT_EQ(answer.status, 201);
    EXPECT_EQ(parsed(answer.body)["Mountpoint"], "/on/h1");
    EXPECT_TRUE(host("h2").volumes.contains("data"));
    EXPECT_THAT(host("h3").volumes, IsEmpty());
  });
}

TEST_F(VolumesOfTheHerd, a_name_that_docker_makes_up_is_the_same_on_all_hosts) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    const auto answer = co_await ask("POST", "/volumes/create", R"({"Labels":{"a":"b"}})");
    EXPECT_EQ(parsed(answer.body)["Name"], "made-up-by-h1");
    EXPECT_TRUE(host("h2").volumes.contains("made-up-by-h1"));
    EXPECT_THAT(last_body_at(host("h2")), HasSubstr(R"("a":"b")"));
  });
}

TEST_F(VolumesOfTheHerd, when_one_host_fails_the_others_have_none_either) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    host("h2").answer("POST /volumes/create", 500, R"({"message":"disk full"})");
    const auto answer = co_await ask("POST", "/volumes/create", R"({"Name":"data"})");
    EXPECT_EQ(answer.status, 500);
    EXPECT_EQ(parsed(answer.body)["message"], "h2: disk full");
    EXPECT_THAT(host("h1").volumes, IsEmpty());
    EXPECT_THAT(host("h3").volumes, IsEmpty());
  });
}

TEST_F(VolumesOfTheHerd, one_that_is_there_gets_no_empty_ones_beside_it) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    host("h2").volumes = {{"data", "local"}};
    const auto answer = co_await ask("POST", "/volumes/create", R"({"Name":"data"})");
    EXPECT_EQ(answer.status, 201);
    EXPECT_EQ(parsed(answer.body)["Mountpoint"], "/on/h2");
    EXPECT_THAT(host("h1").volumes, IsEmpty());
  });
}

TEST_F(VolumesOfTheHerd, each_copy_says_which_hosts_contents_count) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    const auto home_at = [this](const char* name) {
      json order = parsed(last_body_at(host(name)));
      const placement::VolumeHome home =
          placement::read_home(order["Labels"].value("dockherd.home", "none"));
      EXPECT_FALSE(home.chosen_when.empty());
      return home.host;
    };
    co_await ask("POST", "/volumes/create", R"({"Name":"data"})");
    EXPECT_EQ(home_at("h1"), placement::home_among({"h1", "h2"}, "data"));
    EXPECT_EQ(home_at("h2"), home_at("h1"));
    for (const std::string fewest : {"h1", "h2"}) {
      herd.node("h1").containers = fewest == "h1" ? 3 : 5;
      herd.node("h2").containers = 4;
      co_await ask("POST", "/volumes/create", R"({"Name":"new-)" + fewest + R"("})");
      EXPECT_EQ(home_at("h2"), fewest);
    }
    for (const std::string home : {"h1", "h2"}) {
      co_await ask("POST", "/volumes/create",
                   fmt::format(R"({{"Name":"at-{0}","Labels":{{"dockherd.home":"{0}"}}}})", home));
      EXPECT_EQ(home_at("h1"), home);
      // As the others of its project, wherever that would begin today.
      host("h2").answer(
          "GET /volumes?filters=", 200,
          R"({"Volumes":[{"Name":"p_a","Labels":{"dockherd.home":")" + home + R"("}}]})");
      co_await ask("POST", "/volumes/create",
                   R"({"Name":"p-)" + home + R"(","Labels":{"com.docker.compose.project":"p"}})");
      EXPECT_EQ(home_at("h1"), home);
    }
    const auto wrong = co_await ask("POST", "/volumes/create",
                                    R"({"Name":"other","Labels":{"dockherd.home":"h9"}})");
    EXPECT_EQ(wrong.status, 400);
    EXPECT_EQ(parsed(wrong.body)["message"],
              "label dockherd.home: expected one of the hosts h1, h2, got \"h9\"");
    co_await ask("POST", "/volumes/create", R"({"Name":"www","DriverOpts":{"type":"nfs"}})");
    EXPECT_THAT(last_body_at(host("h1")), testing::Not(HasSubstr("dockherd.home")));
  });
}

TEST_F(VolumesOfTheHerd, its_home_is_told_beside_the_labels_that_it_was_given) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    // Host 1 was away when the volume was recreated.
    const auto copy_at = [](const std::string& name, const std::string& when) {
      return R"({"Name":"data","Mountpoint":"/on/)" + name + R"(","Labels":{"dockherd.home":")" +
             name + "@" + when + R"(","kind":"test"}})";
    };
    host("h1").answer("GET /volumes/data", 200, copy_at("h1", "1700000000.5"));
    host("h2").answer("GET /volumes/data", 200, copy_at("h2", "1700000001.5"));
    const auto answer = co_await ask("GET", "/volumes/data");
    const json volume = parsed(answer.body);
    EXPECT_EQ(volume["Home"], "h2");
    EXPECT_EQ(volume["Mountpoint"], "/on/h2");
    EXPECT_EQ(volume["Labels"], json({{"kind", "test"}}));
  });
}

TEST_F(VolumesOfTheHerd, those_of_plugins_are_this_nodes_business) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    co_await ask("POST", "/volumes/create", R"({"Name":"data","Driver":"nfs"})");
    EXPECT_TRUE(host("h1").volumes.contains("data"));
    EXPECT_THAT(host("h2").seen, IsEmpty());
  });
}

TEST_F(VolumesOfTheHerd, a_removal_is_for_all_hosts_that_have_it) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    host("h2").volumes = {{"data", "local"}};
    host("h3").volumes = {{"data", "local"}};
    const auto answer = co_await ask("DELETE", "/v1.41/volumes/data?force=1");
    EXPECT_EQ(answer.status, 204);
    EXPECT_TRUE(host("h2").has_seen("DELETE /v1.41/volumes/data?force=1"));
    EXPECT_THAT(host("h3").volumes, IsEmpty());
    EXPECT_FALSE(host("h1").has_seen("DELETE"));
    const auto again = co_await ask("DELETE", "/volumes/data");
    EXPECT_EQ(again.status, 404);
    EXPECT_EQ(parsed(again.body)["message"], "get data: no such volume");
  });
}

TEST_F(VolumesOfTheHerd, one_that_a_host_uses_stays_on_all) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    host("h1").volumes = {{"data", "local"}};
    host("h2").volumes = {{"data", "local"}};
    host("h2").answer("GET /containers/json?all=1&filters=", 200, R"([{"Id":"c7"}])");
    const auto answer = co_await ask("DELETE", "/volumes/data");
    EXPECT_EQ(answer.status, 409);
    EXPECT_EQ(parsed(answer.body)["message"], "h2: remove data: volume is in use - [c7]");
    EXPECT_TRUE(host("h1").volumes.contains("data"));
  });
}

TEST_F(VolumesOfTheHerd, one_that_a_silent_host_may_have_stays_on_all) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    host("h1").volumes = {{"data", "local"}};
    host("h2").answer("GET /volumes/data", 504, R"({"message":"h2: no answer"})");
    host("h3").answer("GET /volumes/data", 502, R"({"message":"h3: connection refused"})");
    const auto answer = co_await ask("DELETE", "/volumes/data");
    EXPECT_EQ(answer.status, 503);
    EXPECT_EQ(parsed(answer.body)["message"],
              "h2, h3 did not answer and may have it: try again when it does, or remove it with "
              "each host's own daemon");
    EXPECT_TRUE(host("h1").volumes.contains("data"));
    const auto nobody = co_await ask("DELETE", "/volumes/nope");
    EXPECT_EQ(nobody.status, 404);
  });
}

TEST_F(VolumesOfTheHerd, one_that_a_silent_host_may_use_stays_on_all) {
  with_hosts({"h1", "h2"}, [this]() -> asio::awaitable<void> {
    host("h1").volumes = {{"data", "local"}};
    host("h2").volumes = {{"data", "local"}};
    host("h2").answer("GET /containers/json", 504, R"({"message":"h2: no answer"})");
    const auto answer = co_await ask("DELETE", "/volumes/data");
    EXPECT_EQ(answer.status, 503);
    EXPECT_EQ(parsed(answer.body)["message"], "h2 did not answer and may use it");
    EXPECT_TRUE(host("h1").volumes.contains("data"));
  });
}

TEST_F(VolumesOfTheHerd, what_a_host_may_have_had_is_not_removed_again_when_another_fails) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    host("h1").answer("GET /volumes/data", 504, R"({"message":"h1: no answer"})");
    host("h2").answer("POST /volumes/create", 500, R"({"message":"disk full"})");
    const auto answer = co_await ask("POST", "/volumes/create", R"({"Name":"data"})");
    EXPECT_EQ(answer.status, 500);
    EXPECT_TRUE(host("h1").volumes.contains("data"));
    EXPECT_THAT(host("h3").volumes, IsEmpty());
  });
}

TEST_F(VolumesOfTheHerd, rules_in_the_labels_say_which_hosts_get_it) {
  with_hosts({"h1", "h2", "h3"}, [this]() -> asio::awaitable<void> {
    const auto answer = co_await ask(
        "POST", "/volumes/create",
        R"({"Name":"data","Labels":{"com.docker.swarm.whitelists":"[\"node==h2|h3\"]"}})");
    EXPECT_EQ(answer.status, 201);
    EXPECT_THAT(host("h1").volumes, IsEmpty());
    EXPECT_TRUE(host("h2").volumes.contains("data"));
    EXPECT_TRUE(host("h3").volumes.contains("data"));
    // As the docker command parts --label constraint:node==h1.
    co_await ask("POST", "/volumes/create", R"({"Name":"own","Labels":{"constraint:node":"=h1"}})");
    EXPECT_TRUE(host("h1").volumes.contains("own"));
    EXPECT_FALSE(host("h2").volumes.contains("own"));
    const auto nowhere = co_await ask("POST", "/volumes/create",
                                      R"({"Name":"no","Labels":{"whitelist:node":"=h4"}})");
    EXPECT_EQ(nowhere.status, 503);
    EXPECT_THAT(nowhere.body, HasSubstr("h1: whitelist node==h4 not met"));
  });
}

}  // namespace
}  // namespace dockherd::engine_api
