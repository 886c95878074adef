#include "herd_api/console.hpp"

#include <gmock/gmock.h>

#include "tests/unit/herd_api/herd_api_on_loopback.hpp"
#include "tests/unit/herd_api/socket_client.hpp"
#include "tests/unit/http_api/scripted_upstream.hpp"

namespace dockherd::herd_api {
namespace {

using http_api::ScriptedUpstream;
using testing::HasSubstr;
using testing::StartsWith;

constexpr std::string_view shell = "/herd/exec?container=web&cmd=sh&tty=1";
constexpr std::string_view program = "/herd/exec?container=web&cmd=cat";

/// The test is the client and the daemon of h1, which has the container.
class ConsoleTest : public HerdApiOnLoopback {
 protected:
  ConsoleTest() {
    dockerd_address = "tcp://" + dockerd.address();
    herd.put_container("c1", "web", "h1");
  }

  /// The daemon is asked, and answers with JSON.
  std::string answer(std::string_view status, std::string_view body) {
    const auto peer = dockerd.accept();
    std::string request = receive_request(*peer);
    peer->send("HTTP/1.1 " + std::string(status) + "\r\nConnection: close\r\nContent-Length: " +
               std::to_string(body.size()) + "\r\n\r\n" + std::string(body));
    return request;
  }

  static std::string receive_request(ScriptedUpstream::Peer& peer) {
    std::string head = peer.receive_until("\r\n\r\n");
    const auto length = head.find("Content-Length: ");
    return length == head.npos ? head : head + peer.receive(std::stoul(head.substr(length + 16)));
  }

  /// Makes the exec and begins it: its stream.
  std::unique_ptr<ScriptedUpstream::Peer> begin_exec() {
    made = answer("201 Created", R"({"Id":"e1"})");
    auto stream = dockerd.accept();
    begun = receive_request(*stream);
    stream->send(http_api::taken_over);
    return stream;
  }

  void end_exec(int code) {
    const std::string asked = answer(
        "200 OK", R"({"ExitCode":)" + std::to_string(code) + R"(,"Running":false,"ID":"e1"})");
    EXPECT_THAT(asked, StartsWith("GET /exec/e1/json "));
  }

  static void expect_end(SocketClient& socket, const std::string& last) {
    const SocketMessage said = socket.next();
    EXPECT_EQ(said.opcode, Opcode::text);
    EXPECT_EQ(said.payload, last);
    const SocketMessage closed = socket.next();
    EXPECT_EQ(closed.opcode, Opcode::close);
    EXPECT_EQ(closed.payload, "\x03\xe8");  // 1000
    socket.send(Opcode::close, closed.payload);
    EXPECT_EQ(socket.client().rest(), "");
  }

  ScriptedUpstream dockerd;
  std::string made;
  std::string begun;
};

TEST_F(ConsoleTest, passes_keys_and_the_screen_and_says_how_the_program_ended) {
  start();
  SocketClient socket(connect(), shell);
  EXPECT_THAT(socket.answer, StartsWith("HTTP/1.1 101 "));
  EXPECT_THAT(socket.answer, HasSubstr("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="));  // RFC 6455, 1.3.
  const auto stream = begin_exec();
  EXPECT_THAT(made, StartsWith("POST /containers/c1/exec "));
  EXPECT_THAT(begun, StartsWith("POST /exec/e1/start "));
  EXPECT_THAT(begun, HasSubstr(R"({"Detach":false,"Tty":true})"));
  socket.send(Opcode::binary, "ls\r");
  EXPECT_EQ(stream->receive(3), "ls\r");
  stream->send("bin\r\n$ ");
  EXPECT_EQ(socket.next().payload, "bin\r\n$ ");
  socket.send(Opcode::ping, "still there?");
  const SocketMessage pong = socket.next();
  EXPECT_EQ(pong.opcode, Opcode::pong);
  EXPECT_EQ(pong.payload, "still there?");
  stream->close();
  end_exec(3);
  expect_end(socket, R"({"exitCode":3})");
}

TEST_F(ConsoleTest, unpacks_both_outputs_of_a_program_without_a_terminal) {
  start();
  SocketClient socket(connect(), program);
  const auto stream = begin_exec();
  // Fragments of one message, with a ping between them.
  socket.send(Opcode::binary, "first ", false);
  socket.send(Opcode::ping, "");
  socket.send(Opcode::more, "line\n");
  EXPECT_EQ(stream->receive(11), "first line\n");
  EXPECT_EQ(socket.next().opcode, Opcode::pong);
  socket.send(Opcode::text, R"({"end":true})");
  EXPECT_EQ(stream->receive_rest(), "");
  stream->send(std::string_view("\1\0\0\0\0\0\0\2hi\2\0\0\0\0\0\0\1!", 19));
  EXPECT_EQ(socket.next().payload, "hi");
  EXPECT_EQ(socket.next().payload, "!");
  stream->close();
  end_exec(0);
  expect_end(socket, R"({"exitCode":0})");
}

TEST_F(ConsoleTest, has_the_size_that_its_client_says) {
  start();
  SocketClient socket(connect(), std::string(shell) + "&rows=24&columns=80");
  const auto stream = begin_exec();
  // It has no terminal yet.
  EXPECT_THAT(answer("409 Conflict", "{}"), StartsWith("POST /exec/e1/resize?h=24&w=80 "));
  EXPECT_THAT(answer("200 OK", ""), StartsWith("POST /exec/e1/resize?h=24&w=80 "));
  socket.send(Opcode::text, R"({"resize":{"rows":50,"columns":132}})");
  EXPECT_THAT(answer("200 OK", ""), StartsWith("POST /exec/e1/resize?h=50&w=132 "));
  socket.send(Opcode::text, R"({"size":"large"})");
  EXPECT_EQ(stream->receive(2), "\x03\x04");
  stream->close();
  EXPECT_THAT(socket.next().payload, HasSubstr("size"));
}

TEST_F(ConsoleTest, hangs_up_when_its_client_goes) {
  start();
  for (const bool says_goodbye : {true, false}) {
    SocketClient socket(connect(), shell);
    const auto stream = begin_exec();
    if (says_goodbye) socket.send(Opcode::close, "\x03\xe9");
    socket.client().close();
    // Ctrl-D again and again, for the first one may get lost.
    EXPECT_EQ(stream->receive(3), "\x03\x04\x04");
  }
}

TEST_F(ConsoleTest, takes_no_message_that_is_too_large_or_not_masked) {
  start();
  const std::string too_large((1u << 20) + 1, 'x');
  const std::string not_masked = "\x82\x01x";
  for (const std::string& frame : {socket_frame(Opcode::binary, too_large), not_masked}) {
    SocketClient socket(connect(), shell);
    const auto stream = begin_exec();
    socket.client().send(frame);
    const SocketMessage closed = socket.next();
    EXPECT_EQ(closed.opcode, Opcode::close);
    const std::string reason = frame == not_masked ? "\x03\xea" : "\x03\xf1";  // 1002, 1009
    EXPECT_EQ(closed.payload.substr(0, 2), reason);
    EXPECT_EQ(stream->receive(2), "\x03\x04");
  }
}

TEST_F(ConsoleTest, says_by_the_socket_why_there_is_none) {
  start();
  SocketClient nowhere(connect(), "/herd/exec?container=nothing&cmd=sh");
  expect_end(nowhere, R"({"error":"No such container: nothing"})");
  SocketClient stopped(connect(), shell);
  answer("409 Conflict", R"({"message":"Container c1 is not running"})");
  expect_end(stopped, R"({"error":"Container c1 is not running"})");
}

TEST_F(ConsoleTest, answers_what_asks_for_none_by_http) {
  start();
  EXPECT_THAT(get("/herd/exec?container=web"), HasSubstr(R"("field":"cmd")"));
  EXPECT_THAT(get(shell), StartsWith("HTTP/1.1 426 "));
  const SocketClient foreign(connect(), shell, "Origin: http://evil.example\r\n");
  EXPECT_THAT(foreign.answer, StartsWith("HTTP/1.1 403 "));
}

/// The token is the name, and "op" a user who may touch only their own.
class NamesAsTokens final : public http_api::Authenticator {
 public:
  Result<http_api::Caller> authenticate(const http_api::Credentials& credentials) override {
    const auto role = credentials.authorization == "Bearer op"     ? trust::Role::operator_
                      : credentials.authorization == "Bearer look" ? trust::Role::viewer
                                                                   : trust::Role::admin;
    if (credentials.authorization.empty()) return Error(errc::bad_request, "nobody");
    const std::string name(credentials.authorization.substr(7));
    return http_api::Caller({name, role}, std::string(credentials.address), false);
  }
};

TEST_F(ConsoleTest, takes_the_token_of_a_browser_as_a_protocol) {
  NamesAsTokens tokens;
  authenticator = &tokens;
  start();
  const SocketClient nobody(connect(), shell, "Sec-WebSocket-Protocol: dockherd\r\n");
  EXPECT_THAT(nobody.answer, StartsWith("HTTP/1.1 401 "));
  const SocketClient viewer(connect(), shell, "Authorization: Bearer look\r\n");
  EXPECT_THAT(viewer.answer, StartsWith("HTTP/1.1 403 "));
  SocketClient admin(connect(), shell,
                     "Origin: http://a\r\n"
                     "Sec-WebSocket-Protocol: dockherd, dockherd.token.root\r\n");
  EXPECT_THAT(admin.answer, HasSubstr("\r\nSec-WebSocket-Protocol: dockherd\r\n"));
  const auto stream = begin_exec();
  EXPECT_EQ(begun.find("root"), begun.npos);
}

TEST_F(ConsoleTest, of_others_is_none_for_an_operator) {
  NamesAsTokens tokens;
  authenticator = &tokens;
  start();
  for (const char* owner : {"somebody", "op"}) {
    SocketClient socket(connect(), shell, "Authorization: Bearer op\r\n");
    answer("200 OK", R"({"Config":{"Labels":{"dockherd.owner":")" + std::string(owner) + R"("}}})");
    if (owner == std::string_view("op")) {
      (void)begin_exec();
    } else {
      expect_end(socket, R"({"error":"No such container: web"})");
    }
  }
}

TEST_F(ConsoleTest, ends_with_the_agent) {
  start();
  SocketClient socket(connect(), shell);
  const auto stream = begin_exec();
  stream->send("$ ");
  EXPECT_EQ(socket.next().payload, "$ ");
  stop(std::chrono::milliseconds(50));
  const SocketMessage closed = socket.next();
  EXPECT_EQ(closed.opcode, Opcode::close);
  EXPECT_EQ(closed.payload, "\x03\xe9");  // 1001: going away.
  EXPECT_EQ(stream->receive_rest(), "\x03\x04");
}

}  // namespace
}  // namespace dockherd::herd_api
