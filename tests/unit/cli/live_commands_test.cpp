#include <gmock/gmock.h>

#include "cli/containers/chosen_containers.hpp"
#include "cli/herd/hijacked_connection.hpp"
#include "cli/streams/event_rows.hpp"
#include "cli/streams/exec_calls.hpp"
#include "tests/unit/cli/typed.hpp"

using namespace dockherd;
using namespace dockherd::cli;
using testing::HasSubstr;

namespace {

json event_of(const std::string& type, const std::string& action, json attributes) {
  return json{{"Type", type},
              {"Action", action},
              {"Actor", {{"ID", "3f4e5d"}, {"Attributes", std::move(attributes)}}},
              {"timeNano", 1'764'016'455'250'000'000}};
}

EventFilter filter_of(const json& filters) {
  const auto filter = EventFilter::of(filters);
  EXPECT_TRUE(filter);
  return filter ? *filter : EventFilter();
}

TEST(Events, have_a_line_with_what_is_mostly_wanted) {
  const json row = event_row(event_of("container", "die",
                                      {{"name", "web"},
                                       {"node.name", "h1"},
                                       {"image", "busybox"},
                                       {"exitCode", "3"},
                                       {"app", "x"}}));
  EXPECT_THAT(event_line(row), HasSubstr(".250"));
  EXPECT_THAT(event_line(row), HasSubstr(" h1 container die web (image=busybox, exitCode=3)\n"));
  EXPECT_EQ(row.at("Host"), "h1");
  EXPECT_EQ(row.at("Actor").at("ID"), "3f4e5d");  // As Docker has it, too.
}

TEST(Events, are_filtered_as_docker_does) {
  const json row = event_row(
      event_of("container", "exec_start: sh -c ls",
               {{"name", "web"}, {"node.name", "h1"}, {"image", "busybox:1.36"}, {"app", "x"}}));
  for (const json& fitting :
       {json{{"event", {"die", "exec_start"}}}, json{{"container", {"web"}}},
        json{{"container", {"h1/web"}}}, json{{"container", {"3f4"}}}, json{{"image", {"busybox"}}},
        json{{"label", {"app", "app=x"}}}, json{{"node", {"h1"}}}}) {
    EXPECT_TRUE(filter_of(fitting).wants(row)) << fitting;
  }
  for (const json& other :
       {json{{"event", {"exec"}}}, json{{"container", {"we"}}}, json{{"image", {"busy"}}},
        json{{"label", {"app", "app=y"}}}, json{{"node", {"h2"}}, {"container", {"web"}}}}) {
    EXPECT_FALSE(filter_of(other).wants(row)) << other;
  }
  EXPECT_EQ(gap_text(row), "");
  const json gap = event_row(event_of("herd", "gap", {{"node.name", "h1"}, {"since", "5.5"}}));
  EXPECT_THAT(gap_text(gap), HasSubstr("events of h1 from 1970-01-01T"));
  EXPECT_EQ(filter_of({{"type", {"image", "node"}}}).types(), "image,node");
  EXPECT_THAT(EventFilter::of({{"evnt", {"x"}}}).error().message, HasSubstr("did you mean"));
}

TEST(Exec, knows_how_it_ended_only_once_it_has) {
  const auto code = [](int status, const std::string& body) {
    return exit_code_in(HerdReply{status, body});
  };
  EXPECT_EQ(code(200, R"({"Running":false,"ExitCode":3})"), 3);
  EXPECT_EQ(code(200, R"({"Running":true,"ExitCode":null})"), std::nullopt);
  EXPECT_EQ(code(200, R"({"Running":false,"ExitCode":null})"), std::nullopt);
  EXPECT_EQ(code(404, R"({"message":"no"})"), std::nullopt);
  const auto refused = id_of_exec(HerdReply{409, R"({"message":"it is paused"})"});
  EXPECT_EQ(refused.error().message, "it is paused");
}

TEST(Exec, that_was_cut_off_has_no_exit_code) {
  const HerdReply cut{200, R"({"Running":false,"ExitCode":126})"};
  const HerdReply runs{200, R"({"Running":true,"ExitCode":null})"};
  const auto begin = ExecEnd::Clock::now();
  ExecEnd refused(begin);
  EXPECT_FALSE(refused.check(runs, begin));
  EXPECT_EQ(refused.check(cut, begin)->value(), 126);
  ExecEnd broken(begin);
  EXPECT_FALSE(broken.check(HerdReply{503, "{}"}, begin));
  EXPECT_EQ(broken.check(cut, begin)->error().code, errc::peer_lost);
  // With newer daemons the program runs on, and has an exit code of its own.
  const HerdReply succeeded{200, R"({"Running":false,"ExitCode":0})"};
  EXPECT_TRUE(broken.check(succeeded, begin)->has_error());
  ExecEnd throttled(begin);
  EXPECT_FALSE(throttled.check(HerdReply{429, "{}"}, begin));
  EXPECT_EQ(throttled.check(succeeded, begin)->value(), 0);
  ExecEnd silent(begin);
  EXPECT_FALSE(silent.check(runs, begin + std::chrono::seconds(2)));
  EXPECT_TRUE(silent.check(cut, begin + std::chrono::seconds(3))->has_error());
  EXPECT_TRUE(ExecEnd(begin).check(runs, begin + std::chrono::minutes(1))->has_error());
}

TEST(Exec, takes_its_connection_behind_the_answer_s_head) {
  EXPECT_FALSE(read_answer_head("HTTP/1.1 101 UPGRADED\r\nUpgrade: tcp\r\n"));
  const auto taken = read_answer_head("HTTP/1.1 101 UPGRADED\r\nUpgrade: tcp\r\n\r\n$ ");
  ASSERT_TRUE(taken);
  EXPECT_EQ(taken->status, 101);
  EXPECT_EQ(taken->body, "$ ");
  EXPECT_EQ(read_answer_head("SSH-2.0-x\r\n\r\n")->status, 0);
}

TEST(Exec, takes_every_word_behind_the_container) {
  EXPECT_NE(ready({"exec", "web", "ls", "-l", "--all"}), nullptr);
  EXPECT_NE(ready({"exec", "-it", "-u", "root", "web", "sh"}), nullptr);
  EXPECT_NE(ready({"exec", "-l", "app=web", "--", "ls", "-l"}), nullptr);
  EXPECT_NE(ready({"exec", "-l", "app=web", "ls", "--all"}), nullptr);
  EXPECT_THAT(printed({"exec", "--usr", "x", "web", "ls"}).text, HasSubstr("--user"));
}

TEST(ChosenContainers, are_named_by_their_host_where_names_are_the_same) {
  const auto item = [](const char* host, const char* id, const char* name, bool terminal) {
    return json{
        {"dockerInstance", host},
        {"Response", {{"Body", {{"Id", id}, {"Name", name}, {"Config", {{"Tty", terminal}}}}}}}};
  };
  const auto found =
      read_chosen({{"containers",
                    {item("h1", "a1", "/web", false), item("h2", "b2", "/web", true),
                     item("h1", "c3", "/db", false), item("h1", "a1", "/web", false),
                     json{{"id", "x"}, {"statusCode", 404}, {"error", "no container \"x\""}}}}});
  ASSERT_EQ(found.size(), 3u);
  EXPECT_EQ(found[0].shown, "h1/web");
  EXPECT_EQ(found[1].shown, "h2/web");
  EXPECT_TRUE(found[1].has_terminal);
  EXPECT_EQ(found[2].shown, "db");
}

TEST(ChosenContainers, may_have_been_removed_unless_they_were_named) {
  const json answer{{"containers",
                     {json{{"id", "a1"}, {"statusCode", 200}},
                      json{{"id", "b2"}, {"statusCode", 404}, {"error", "removed"}},
                      json{{"id", "c3"}, {"statusCode", 503}, {"error", "away"}}}}};
  EXPECT_THAT(inspection_errors(answer, true), testing::ElementsAre("c3: away"));
  EXPECT_THAT(inspection_errors(answer, false), testing::ElementsAre("b2: removed", "c3: away"));
}

}  // namespace
