#include "herd_api/console.hpp"

#include "base/json_reader.hpp"
#include "base/run_both.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/docker_requests.hpp"
#include "docker_client/output_frames.hpp"
#include "engine_api/herd/access_guard.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "herd_api/console_channel.hpp"
#include "herd_api/remote_exec.hpp"
#include "http_api/responses.hpp"

namespace dockherd::herd_api {

namespace {

constexpr std::size_t console_read_bytes = 32u << 10;
/// NAT routers forget an idle connection, often after a minute.
constexpr std::chrono::seconds ping_interval{30};
constexpr std::chrono::seconds closes_within{3};
constexpr std::chrono::seconds hangs_up_within{1};
/// Docker does not tell a program in a terminal that its user has left. So the agent sends Ctrl-C
/// and then Ctrl-D, as if the user had typed them: the program in the foreground ends, and then the
/// shell. Keys are lost while a shell takes the terminal back, so Ctrl-D is sent again until the
/// shell has ended.
constexpr std::string_view interrupt_key = "\x03";
constexpr std::string_view end_key = "\x04";
constexpr std::chrono::milliseconds between_end_keys{100};
constexpr std::string_view hang_up_keys = "\x03\x04";

/// Sends the last message and closes the socket. Drops the connection if the client does not
/// answer.
asio::awaitable<void> say_last(Clock& clock, ConsoleChannel& channel, json last) {
  const std::string text = dump_json(last);
  co_await channel.write_text(text);
  const bool closed = co_await with_deadline(clock, channel.close(), clock.now() + closes_within);
  if (!closed) channel.drop();
}

std::string_view bytes_in(boost::beast::flat_buffer& buffer) {
  return {static_cast<const char*>(buffer.data().data()), buffer.size()};
}

/// An open console: passes on the client's input and the program's output, and sends pings.
class Console {
 public:
  Console(Clock& clock, RemoteExec& exec, ConsoleChannel& channel, const ConsoleQuery& wanted)
      : clock_(clock), exec_(exec), channel_(channel), wanted_(wanted) {}

  /// Until the program has ended, or the client is gone.
  asio::awaitable<void> run() { return until_one_ends(keep_alive(), pass_both()); }

 private:
  asio::awaitable<void> keep_alive();
  asio::awaitable<void> pass_both() { return until_both_end(pass_input(), pass_output()); }
  asio::awaitable<void> pass_input();
  asio::awaitable<bool> take_word(std::string text);
  asio::awaitable<void> end_input();
  asio::awaitable<void> hang_up();
  asio::awaitable<void> pass_output();
  asio::awaitable<void> write_output(std::string_view arrived);
  asio::awaitable<void> say_end();

  http::Connection& program() const { return *exec_.stream(); }

  Clock& clock_;
  RemoteExec& exec_;
  ConsoleChannel& channel_;
  const ConsoleQuery& wanted_;
  docker_client::OutputFrames frames_;
  std::string fault_;  // What the client did wrong; the client is told it at the end.
  bool client_gone_ = false;
  bool input_ended_ = false;
  bool over_ = false;  // The program has ended.
};

asio::awaitable<void> Console::keep_alive() {
  for (;;) {
    co_await clock_.sleep_for(ping_interval);
    // Missing pongs are ignored, because a client may be suspended for a while. If it has vanished,
    // its connection breaks.
    co_await channel_.ping();
  }
}

// --- input ---------------------------------------------------------------------------------------

asio::awaitable<void> Console::pass_input() {
  if (wanted_.size) co_await exec_.resize(*wanted_.size);
  for (;;) {
    auto message = co_await channel_.read();
    if (over_) co_return;
    if (!message) {
      client_gone_ = true;
      break;
    }
    if (message->text) {
      const bool understood = co_await take_word(std::move(message->bytes));
      if (!understood) break;
    } else if (!input_ended_) {
      co_await program().write(message->bytes, "");
    }
  }
  co_await hang_up();
}

asio::awaitable<bool> Console::take_word(std::string text) {
  const auto word = read_console_word(text);
  if (!word) {
    fault_ = word.error().message;
    co_return false;
  }
  if (word->resize) co_await exec_.resize(*word->resize);
  if (word->end && !std::exchange(input_ended_, true)) co_await end_input();
  co_return true;
}

asio::awaitable<void> Console::end_input() {
  if (wanted_.terminal) {
    co_await program().write(end_key, "");
  } else {
    program().shut_send();
  }
}

/// Gives the program a moment to end by itself. After that it goes on without a client.
asio::awaitable<void> Console::hang_up() {
  const TimePoint end = clock_.now() + hangs_up_within;
  if (wanted_.terminal) co_await program().write(interrupt_key, "", hangs_up_within);
  while (wanted_.terminal && !over_ && clock_.now() < end) {
    co_await program().write(end_key, "", hangs_up_within);
    co_await clock_.sleep_for(between_end_keys);
  }
  program().shut_send();
  program().arm(hangs_up_within);
}

// --- output --------------------------------------------------------------------------------------

asio::awaitable<void> Console::pass_output() {
  auto end = http::Connection::ReadEnd::some;
  while (end == http::Connection::ReadEnd::some && !frames_.broken()) {
    auto& buffer = program().buffer();
    if (buffer.size() > 0) co_await write_output(bytes_in(buffer));
    buffer.clear();
    end = co_await program().read_some(console_read_bytes);
  }
  over_ = true;
  if (!client_gone_) co_await say_end();
}

/// Ignores failed writes: pass_input() finds out that the client is gone.
asio::awaitable<void> Console::write_output(std::string_view arrived) {
  if (wanted_.terminal) {
    if (!client_gone_) co_await channel_.write(arrived);
    co_return;
  }
  while (const auto piece = frames_.next(arrived)) {
    if (!client_gone_) co_await channel_.write(piece->bytes);
  }
}

asio::awaitable<void> Console::say_end() {
  std::optional<std::int64_t> code;
  if (fault_.empty()) code = co_await exec_.exit_code();
  json last;
  if (code) {
    last["exitCode"] = *code;
  } else if (fault_.empty()) {
    last["error"] = "the connection to the container's host was lost; the program may still run";
  } else {
    last["error"] = fault_;
  }
  co_await say_last(clock_, channel_, std::move(last));
}

asio::awaitable<void> answer_with(http_api::Exchange& exchange, const http_api::ActionReply& reply,
                                  http::HeaderList headers) {
  headers.emplace_back("Content-Type", std::string(http_api::json_type));
  co_await exchange.respond(reply.status, std::move(headers), reply.body);
}

}  // namespace

asio::awaitable<void> ConsoleCalls::serve(http_api::Exchange& exchange) {
  const auto asked = engine_api::find_docker_route("GET", exchange.target());
  auto wanted = read_console_query(engine_api::parse_query(asked.query));
  if (!wanted) {
    const http_api::ActionReply reply = http_api::error_reply(wanted.error());
    co_return co_await answer_with(exchange, reply, http::HeaderList());
  }
  if (!asks_for_socket(exchange)) {
    http::HeaderList headers{{"Upgrade", "websocket"}, {"Connection", "Upgrade"}};
    const auto reply = http_api::http_error_reply(426, "a console is a WebSocket (RFC 6455)");
    co_return co_await answer_with(exchange, reply, std::move(headers));
  }
  // A console needs the same rights as Docker's own exec.
  const std::string path = "/containers/" + docker_client::url_encode(wanted->container) + "/exec";
  engine_api::ApiRequest request(exchange, engine_api::find_docker_route("POST", path));
  const bool admitted = co_await admit(context_, request);
  if (admitted) co_await open(exchange, *std::move(wanted), std::move(request.only_of));
}

/// From here on errors are sent over the WebSocket, because a browser does not show its page the
/// answer to a failed handshake.
asio::awaitable<void> ConsoleCalls::open(http_api::Exchange& exchange, ConsoleQuery wanted,
                                         std::string only_of) {
  auto found = co_await context_.herd.find(wanted.container);
  if (found) exchange.set_subject(found->id, found->node.view.name);
  const auto client = co_await exchange.take_over(101);
  ConsoleChannel channel(context_.tasks.executor(), client);
  const bool accepted = co_await channel.accept(exchange);
  if (!accepted) co_return;
  RemoteExec exec(context_, exchange.caller().principal, std::move(only_of));
  Result<void> started;
  if (found) {
    started = co_await exec.start(*std::move(found), wanted);
  } else if (exec.restricted()) {
    started = Error(errc::not_found, engine_api::no_such_container(wanted.container));
  } else {
    started = found.error();
  }
  if (!started) {
    json failure{{"error", started.error().message}};
    co_await say_last(context_.clock, channel, std::move(failure));
    co_return;
  }
  try {
    Console console(context_.clock, exec, channel, wanted);
    co_await console.run();
  } catch (...) {
    // The agent is stopping, so nothing here may wait.
    if (wanted.terminal) exec.stream()->write_now(hang_up_keys);
    ConsoleChannel::say_stopping(*client);
    throw;
  }
}

}  // namespace dockherd::herd_api
