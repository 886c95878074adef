// The engine client against a real socket, with the fake daemon in the same event loop.
#include "docker_client/engine_client.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "docker_client/docker_codec.hpp"
#include "tests/unit/docker_client/engine_fixture.hpp"

namespace dockherd::docker_client {
namespace {

using namespace std::chrono_literals;
using fakes::FakeDockerdServer;
using testing::ElementsAre;
using testing::HasSubstr;

TEST_F(EngineClientTest, calls_reach_the_daemon_in_its_version) {
  const auto created = create("web");
  ASSERT_TRUE(created) << created.error().message;
  EXPECT_EQ(created->status, 201);
  EXPECT_EQ(client->version().version, "20.10.24");
  EXPECT_EQ(client->version().api_version, "1.41");
  const auto inspected = call(inspect_request("web", soon()));
  ASSERT_TRUE(inspected);
  EXPECT_EQ(inspected->status, 200);
  EXPECT_EQ(inspected->header("content-type"), "application/json");
  EXPECT_THAT(inspected->body, HasSubstr("\"/web\""));
}

TEST_F(EngineClientTest, an_error_status_is_a_response) {
  const auto missing = call(inspect_request("nobody", soon()));
  ASSERT_TRUE(missing);
  EXPECT_EQ(missing->status, 404);
  EXPECT_EQ(error_message(missing->body), "No such container: nobody");
}

TEST_F(EngineClientTest, every_method_works) {
  ASSERT_TRUE(create("web"));
  EXPECT_EQ(call(start_request("web", soon()))->status, 204);
  EXPECT_EQ(call(start_request("web", soon()))->status, 304);
  EXPECT_EQ(call(DockerRequest("HEAD", "/_ping", soon()))->status, 200);
  EXPECT_EQ(call(remove_request("web", false, false, soon()))->status, 409);
  EXPECT_EQ(call(remove_request("web", true, false, soon()))->status, 204);
  EXPECT_TRUE(model.containers().empty());
}

TEST_F(EngineClientTest, long_bodies_arrive_whole_in_both_directions) {
  const std::string label(300'000, 'x');
  const auto created =
      call(create_request("big", R"({"Image":"busybox","Labels":{"l":")" + label + "\"}}", soon()));
  ASSERT_TRUE(created) << created.error().message;
  EXPECT_EQ(created->status, 201);
  for (const auto& [name, value] : server.last_request_headers()) EXPECT_NE(name, "Expect");
  const auto inspected = call(inspect_request("big", soon()));
  ASSERT_TRUE(inspected);
  EXPECT_THAT(inspected->body, HasSubstr(label));
}

TEST_F(EngineClientTest, connections_are_kept_between_calls) {
  for (int count = 0; count < 10; ++count) ASSERT_TRUE(call(inspect_request("x", soon())));
  EXPECT_EQ(server.accepted_ever(), 1u);
}

TEST_F(EngineClientTest, a_missing_socket_is_daemon_down) {
  server.stop();
  const auto response = call(inspect_request("x", soon()));
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, errc::daemon_down);
}

TEST_F(EngineClientTest, a_socket_file_without_a_listener_is_daemon_down) {
  server.stop();
  std::ofstream(path()) << "not a socket";
  const auto response = call(inspect_request("x", soon()));
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, errc::daemon_down);
}

TEST_F(EngineClientTest, a_daemon_that_went_away_is_down_and_reached_again_later) {
  ASSERT_TRUE(create("web"));
  server.stop();
  EXPECT_EQ(create("other").error().code, errc::daemon_down);
  EXPECT_EQ(call(inspect_request("web", soon())).error().code, errc::daemon_down);
  server.listen();
  EXPECT_EQ(call(inspect_request("web", soon()))->status, 200);
}

TEST_F(EngineClientTest, a_restart_between_two_calls_is_not_noticed) {
  ASSERT_TRUE(call(inspect_request("x", soon())));
  server.stop();
  server.listen();
  const auto created = create("web");
  ASSERT_TRUE(created) << created.error().message;
  EXPECT_EQ(created->status, 201);
  server.stop();
  server.listen();
  EXPECT_EQ(call(inspect_request("web", soon()))->status, 200);
}

TEST_F(EngineClientTest, a_create_whose_answer_is_lost_is_not_sent_twice) {
  ASSERT_TRUE(call(inspect_request("x", soon())));  // A kept connection, as curl would reuse.
  int creates = 0;
  server.behaviour.act_before_raw_answer = true;
  server.behaviour.raw_answer = [&](const std::string&, const std::string& target) {
    creates += target.contains("/create") ? 1 : 0;
    return std::optional<std::string>("");
  };
  const auto created = create("");
  ASSERT_FALSE(created);
  EXPECT_EQ(created.error().code, errc::daemon_lost);
  EXPECT_EQ(creates, 1);
  EXPECT_EQ(model.created_ever(), 1u);
}

TEST_F(EngineClientTest, half_an_answer_is_daemon_lost) {
  for (const char* text : {"HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf", "HTTP/1.1 200",
                           "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nab",
                           "this is no HTTP\r\n\r\n"}) {
    // Known well before each: what breaks while the version is asked for has changed nothing.
    server.behaviour.raw_answer = nullptr;
    ASSERT_TRUE(call(inspect_request("x", soon())));
    server.behaviour.raw_answer = [text](const std::string&, const std::string&) {
      return std::optional<std::string>(text);
    };
    const auto response = call(start_request("x", soon()));
    ASSERT_FALSE(response) << text;
    EXPECT_EQ(response.error().code, errc::daemon_lost) << text;
  }
}

TEST_F(EngineClientTest, a_silent_daemon_is_a_timeout) {
  ASSERT_TRUE(call(inspect_request("x", soon())));
  server.behaviour.call_delay = std::chrono::hours(1);
  const TimePoint deadline = std::chrono::steady_clock::now() + 1s;
  const auto response = call(inspect_request("x", deadline));
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, errc::timeout);
  EXPECT_GE(std::chrono::steady_clock::now(), deadline);
}

TEST_F(EngineClientTest, an_answer_over_the_limit_says_nothing_against_the_daemon) {
  EngineSettings settings;
  settings.response_bytes = 1000;
  connect(settings);
  model.preload(10, "c", WallTime());
  const auto response = call(list_containers_request(true, "", soon()));
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, errc::too_large);
  EXPECT_EQ(call(inspect_request("c1", soon()))->status, 200);
}

TEST_F(EngineClientTest, an_answer_over_the_limit_does_not_hide_that_something_was_changed) {
  EngineSettings settings;
  settings.response_bytes = 1000;
  connect(settings);
  server.behaviour.act_before_raw_answer = true;
  server.behaviour.raw_answer = [](const std::string&, const std::string& target) {
    std::optional<std::string> answer;
    if (target.contains("/create")) {
      answer = "HTTP/1.1 201 Created\r\nContent-Length: 1001\r\n\r\n" + std::string(1001, 'x');
    }
    return answer;
  };
  const auto created = create("web");
  ASSERT_FALSE(created);
  EXPECT_FALSE(nothing_was_changed(created.error().code));
  EXPECT_EQ(model.created_ever(), 1u);
}

TEST_F(EngineClientTest, a_call_whose_deadline_has_passed_is_not_sent) {
  ASSERT_TRUE(call(inspect_request("x", soon())));
  const std::uint64_t before = server.requests_ever();
  const auto created =
      call(create_request("web", R"({"Image":"busybox"})", std::chrono::steady_clock::now()));
  ASSERT_FALSE(created);
  EXPECT_EQ(created.error().code, errc::busy);
  EXPECT_TRUE(nothing_was_changed(created.error().code));
  server.break_connections();  // Also not on a connection to come.
  ASSERT_TRUE(call(inspect_request("x", soon())));
  EXPECT_EQ(server.requests_ever(), before + 1);
}

TEST_F(EngineClientTest, a_target_over_the_limit_is_refused_before_anything_is_sent) {
  ASSERT_TRUE(call(inspect_request("x", soon())));
  const std::uint64_t before = server.requests_ever();
  const std::string filters(limits::docker_target_bytes, 'x');
  const auto response = call(list_containers_request(true, filters, soon()));
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, errc::too_large);
  EXPECT_EQ(server.requests_ever(), before);
}

TEST_F(EngineClientTest, a_long_target_arrives_whole) {
  std::size_t arrived = 0;
  server.behaviour.raw_answer = [&](const std::string&, const std::string& target) {
    arrived = target.size();
    return std::optional<std::string>();
  };
  const std::string target = "/x?" + std::string(100'000, 'y');
  EXPECT_TRUE(call(DockerRequest("GET", target, soon())));
  EXPECT_EQ(arrived, target.size() + std::string("/v1.41").size());
}

TEST_F(EngineClientTest, a_cancelled_call_leaves_its_connection_at_once) {
  ASSERT_TRUE(call(inspect_request("x", soon())));
  server.behaviour.call_delay = std::chrono::hours(1);
  const std::uint64_t before = server.requests_ever();
  bool answered = false;
  tasks.spawn("call",
              [](EngineClient& to, bool& done, TimePoint deadline) -> asio::awaitable<void> {
                co_await to.call(inspect_request("x", deadline));
                done = true;
              }(*client, answered, soon()));
  spin([&] { return server.requests_ever() > before; });
  run(tasks.close());
  EXPECT_FALSE(answered);
  server.behaviour.call_delay = 0us;
  EXPECT_EQ(call(inspect_request("x", soon()))->status, 404);
}

TEST_F(EngineClientTest, more_calls_than_connections_wait_their_turn) {
  EngineSettings settings;
  settings.connections = 2;
  connect(settings);
  model.preload(1, "c", WallTime());
  server.behaviour.call_delay = 1ms;
  int answered = 0;
  std::size_t most = 0;
  const auto one = [](EngineClient& to, int& count, TimePoint deadline) -> asio::awaitable<void> {
    const auto response = co_await to.call(inspect_request("c1", deadline));
    if (response && response->status == 200) ++count;
  };
  for (int count = 0; count < 20; ++count) tasks.spawn("call", one(*client, answered, soon()));
  spin([&] {
    most = std::max(most, server.connections());
    return tasks.size() == 0;
  });
  EXPECT_EQ(answered, 20);
  EXPECT_LE(most, 2u);
}

TEST_F(EngineClientTest, a_call_that_gets_no_turn_is_busy) {
  EngineSettings settings;
  settings.connections = 1;
  connect(settings);
  ASSERT_TRUE(call(inspect_request("x", soon())));
  server.behaviour.call_delay = std::chrono::hours(1);
  tasks.spawn("call", [](EngineClient& to, TimePoint deadline) -> asio::awaitable<void> {
    co_await to.call(inspect_request("x", deadline));
  }(*client, soon()));
  spin([&] { return server.requests_ever() == 3; });
  const auto response = call(inspect_request("x", std::chrono::steady_clock::now() + 20ms));
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, errc::busy);
}

asio::awaitable<void> call_into(EngineClient& to, DockerRequest request, std::string& outcome) {
  const auto response = co_await to.call(std::move(request));
  outcome = response ? "answered" : std::string(to_string(response.error().code));
}

TEST_F(EngineClientTest, calls_beyond_those_that_may_wait_are_refused_at_once) {
  EngineSettings settings;
  settings.connections = 1;
  settings.waiting = 2;
  connect(settings);
  ASSERT_TRUE(call(inspect_request("x", soon())));
  server.behaviour.call_delay = 300ms;
  std::vector<std::string> outcomes(5);
  for (std::string& outcome : outcomes) {
    tasks.spawn("call", call_into(*client, inspect_request("x", soon()), outcome));
  }
  spin([&] { return outcomes[3] == "busy" && outcomes[4] == "busy"; });
  EXPECT_EQ(outcomes[0], "") << "the refusals came before the first answer";
  spin([&] { return tasks.size() == 0; });
  for (int i = 0; i < 3; ++i) EXPECT_EQ(outcomes[static_cast<std::size_t>(i)], "answered");
}

TEST_F(EngineClientTest, an_agent_s_own_look_does_not_wait_behind_callers) {
  EngineSettings settings;
  settings.connections = 1;
  settings.waiting = 0;
  connect(settings);
  ASSERT_TRUE(call(inspect_request("x", soon())));
  server.behaviour.start_delay = std::chrono::hours(1);
  std::string started;
  tasks.spawn("call", call_into(*client, start_request("x", soon()), started));
  spin([&] { return server.requests_ever() == 3; });
  EXPECT_EQ(call(inspect_request("x", soon())).error().code, errc::busy);
  EXPECT_TRUE(call(list_containers_request(true, "", soon()).as_own_look()));
  EXPECT_EQ(started, "");
}

TEST_F(EngineClientTest, a_downgraded_daemon_is_spoken_to_in_its_version) {
  ASSERT_TRUE(create("web"));
  model.set_versions("19.3.1", "1.40", "1.12");
  const auto inspected = call(inspect_request("web", soon()));
  ASSERT_TRUE(inspected);
  EXPECT_EQ(inspected->status, 200);
  EXPECT_EQ(client->version().api_version, "1.40");
  EXPECT_EQ(client->version().version, "19.3.1");
}

TEST_F(EngineClientTest, a_call_refused_after_another_has_learnt_the_version_is_sent_again) {
  ASSERT_TRUE(create("web"));
  model.set_versions("19.3.1", "1.40", "1.12");
  std::vector<int> statuses;
  const auto one = [](EngineClient& to, std::vector<int>& got,
                      TimePoint deadline) -> asio::awaitable<void> {
    const auto response = co_await to.call(inspect_request("web", deadline));
    got.push_back(response ? response->status : 0);
  };
  // Both leave in the old version; the first is refused, and asks for the new one, before the
  // other.
  for (const auto delay : {20ms, 200ms}) {
    server.behaviour.call_delay = delay;
    const std::uint64_t before = server.requests_ever();
    tasks.spawn("call", one(*client, statuses, soon()));
    spin([&] { return server.requests_ever() > before; });
  }
  server.behaviour.call_delay = 0us;
  spin([&] { return tasks.size() == 0; });
  EXPECT_THAT(statuses, ElementsAre(200, 200));
}

TEST_F(EngineClientTest, an_upgraded_daemon_is_noticed_by_its_next_answer) {
  ASSERT_TRUE(create("web"));
  model.set_versions("23.0.1", "1.42", "1.12");
  EXPECT_EQ(call(inspect_request("web", soon()))->status, 200);
  EXPECT_EQ(call(inspect_request("web", soon()))->status, 200);
  EXPECT_EQ(client->version().api_version, "1.42");
}

TEST_F(EngineClientTest, a_daemon_that_only_speaks_newer_versions_gets_its_minimum) {
  model.set_versions("39.0.0", "1.99", "1.90");
  EXPECT_EQ(create("web")->status, 201);
  EXPECT_EQ(client->version().api_version, "1.90");
}

TEST_F(EngineClientTest, a_bad_request_is_not_sent_twice) {
  ASSERT_TRUE(call(inspect_request("x", soon())));
  const std::uint64_t before = server.requests_ever();
  EXPECT_EQ(call(create_request("web", "{}", soon()))->status, 400);
  EXPECT_EQ(server.requests_ever(), before + 1);
}

TEST_F(EngineClientTest, what_would_break_out_of_the_request_is_refused) {
  const auto code_of = [this](DockerRequest request) {
    return call(std::move(request)).error().code;
  };
  EXPECT_EQ(code_of(DockerRequest("GET", "/a b", soon())), errc::bad_request);
  EXPECT_EQ(code_of(DockerRequest("GET", "/a\r\nHost: x", soon())), errc::bad_request);
  EXPECT_EQ(code_of(DockerRequest("GET", "@other/", soon())), errc::bad_request);
  Headers headers = {{"X-Registry-Auth", "a\r\nX: y"}};
  EXPECT_EQ(code_of(DockerRequest("GET", "/", soon()).with_headers(headers)), errc::bad_request);
  EXPECT_EQ(server.requests_ever(), 0u);
}

TEST_F(EngineClientTest, an_address_that_is_none_cannot_be_started_with) {
  EngineSettings settings;
  settings.address = "http://x";
  EXPECT_THROW(EngineClient(context.get_executor(), settings), std::invalid_argument);
}

class EngineStreamTest : public EngineClientTest {
 protected:
  struct Seen {
    bool opened = false;
    std::vector<std::string> lines;
    std::optional<Result<void>> end;
  };

  static asio::awaitable<void> follow(EngineClient& client, DockerRequest request, Seen& seen) {
    std::function<void()> on_open = [&seen] { seen.opened = true; };
    std::function<void(std::string_view)> on_line = [&seen](std::string_view line) {
      seen.lines.emplace_back(line);
    };
    seen.end =
        co_await client.stream_lines(std::move(request), std::move(on_open), std::move(on_line));
  }
  void open(std::vector<std::string> types = {}) {
    tasks.spawn("events", follow(*client, events_request(std::nullopt, types, soon()), seen));
    spin([this] { return seen.opened || seen.end; });
  }

  Seen seen;
};

TEST_F(EngineStreamTest, events_arrive_in_order) {
  open({"container"});
  ASSERT_TRUE(seen.opened);
  model.create("web", "busybox", WallTime(1s));
  model.start("web", WallTime(2s));
  model.remove("web", WallTime(3s));
  spin([this] { return seen.lines.size() == 5; });
  std::vector<std::string> actions;
  actions.reserve(seen.lines.size());
  for (const std::string& line : seen.lines) actions.push_back(decode_event(line)->action);
  EXPECT_THAT(actions, ElementsAre("create", "start", "kill", "die", "destroy"));
}

TEST_F(EngineStreamTest, past_events_are_told_when_asked_for) {
  model.create("web", "busybox", WallTime(5s));
  tasks.spawn("events", follow(*client, events_request(1'000'000'000, {}, soon()), seen));
  spin([this] { return seen.lines.size() == 1; });
  EXPECT_EQ(decode_event(seen.lines[0])->time_nano, 5'000'000'000);
}

TEST_F(EngineStreamTest, a_daemon_that_goes_away_is_daemon_lost) {
  open();
  server.stop();
  spin([this] { return seen.end.has_value(); });
  ASSERT_FALSE(*seen.end);
  EXPECT_EQ(seen.end->error().code, errc::daemon_lost);
}

TEST_F(EngineStreamTest, an_orderly_end_is_a_success) {
  open();
  server.inject_into_streams("9\r\n{\"a\":1}\r\n\r\n3\r\nend\r\n0\r\n\r\n");
  spin([this] { return seen.end.has_value(); });
  EXPECT_TRUE(*seen.end);
  EXPECT_THAT(seen.lines, ElementsAre("{\"a\":1}", "end"));
}

TEST_F(EngineStreamTest, lines_that_are_no_json_are_passed_on_as_they_are) {
  open();
  server.inject_into_streams("c\r\n{broken\nnext\r\n1\r\n\n\r\n");
  spin([this] { return seen.lines.size() == 2; });
  EXPECT_THAT(seen.lines, ElementsAre("{broken", "next"));
}

TEST_F(EngineStreamTest, a_line_over_the_limit_is_left_out_and_the_stream_goes_on) {
  EngineSettings settings;
  settings.event_bytes = 1000;
  connect(settings);
  open();
  const std::string long_piece = "400\r\n" + std::string(1024, 'x') + "\r\n";
  const std::string longest = "3e9\r\n" + std::string(1000, 'y') + "\n\r\n";
  server.inject_into_streams("7\r\none\nxxx\r\n" + long_piece + long_piece + "3\r\nx\n\n\r\n" +
                             longest + long_piece + "5\r\n\ntwo\n\r\n");
  spin([this] { return seen.lines.size() >= 3 || seen.end; });
  EXPECT_THAT(seen.lines, ElementsAre("one", std::string(1000, 'y'), "two"));
  EXPECT_FALSE(seen.end);
}

TEST_F(EngineStreamTest, a_refused_stream_carries_status_and_message) {
  const DockerRequest request("GET", "/containers/nobody/json", soon());
  tasks.spawn("events", follow(*client, request, seen));
  spin([this] { return seen.end.has_value(); });
  EXPECT_FALSE(seen.opened);
  EXPECT_EQ(seen.end->error().code, errc::docker_refused);
  EXPECT_EQ(seen.end->error().docker_status, 404);
  EXPECT_EQ(seen.end->error().message, "No such container: nobody");
}

TEST_F(EngineStreamTest, a_daemon_that_is_down_is_said_so) {
  server.stop();
  open();
  EXPECT_FALSE(seen.opened);
  EXPECT_EQ(seen.end->error().code, errc::daemon_down);
}

TEST_F(EngineStreamTest, a_daemon_that_sends_no_headers_is_a_timeout) {
  ASSERT_TRUE(call(inspect_request("x", soon())));
  server.behaviour.call_delay = std::chrono::hours(1);
  const TimePoint deadline = std::chrono::steady_clock::now() + 1s;
  tasks.spawn("events", follow(*client, events_request(std::nullopt, {}, deadline), seen));
  spin([this] { return seen.end.has_value(); });
  EXPECT_EQ(seen.end->error().code, errc::timeout);
}

TEST_F(EngineStreamTest, an_open_stream_outlives_its_deadline) {
  const TimePoint deadline = std::chrono::steady_clock::now() + 1s;
  tasks.spawn("events", follow(*client, events_request(std::nullopt, {}, deadline), seen));
  spin([this] { return seen.opened || seen.end; });
  ASSERT_TRUE(seen.opened);
  spin([&] { return std::chrono::steady_clock::now() > deadline + 20ms; });
  model.create("web", "busybox", WallTime(1s));
  spin([this] { return seen.lines.size() == 1; });
  EXPECT_FALSE(seen.end);
}

TEST_F(EngineStreamTest, a_cancelled_stream_closes_its_connection) {
  open();
  EXPECT_EQ(server.streams(), 1u);
  tasks.cancel();
  spin([this] { return tasks.size() == 0 && server.streams() == 0; });
  EXPECT_FALSE(seen.end);
}

}  // namespace
}  // namespace dockherd::docker_client
