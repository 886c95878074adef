#include "cli/streams/exec_calls.hpp"

#include <utility>

#include "cli/output/json_access.hpp"
#include "docker_client/docker_requests.hpp"
#include "docker_client/output_frames.hpp"

namespace dockherd::cli {

namespace {

/// The timeout of calls that a daemon answers at once.
constexpr std::chrono::seconds brief_limit{60};
/// A daemon ends the output a moment before it knows the exit code.
constexpr std::chrono::seconds knows_code_within{5};
/// A program that cannot be run ends with this code at once. When the code comes later, the daemon
/// means that nobody reads the program's output any more.
constexpr int not_run = 126;
constexpr std::chrono::seconds not_run_within{1};
constexpr int too_many_requests = 429;

HerdRequest brief_request(std::string method, std::string target) {
  HerdRequest request;
  request.method = std::move(method);
  request.target = std::move(target);
  request.time_limit = brief_limit;
  return request;
}

}  // namespace

HerdRequest make_exec_request(const std::string& container, const ExecOrder& order) {
  HerdRequest request =
      brief_request("POST", "/containers/" + docker_client::url_encode(container) + "/exec");
  json body{{"AttachStdin", order.input},
            {"AttachStdout", true},
            {"AttachStderr", true},
            {"Tty", order.terminal},
            {"Cmd", order.command}};
  if (!order.environment.empty()) body["Env"] = order.environment;
  if (!order.user.empty()) body["User"] = order.user;
  if (!order.directory.empty()) body["WorkingDir"] = order.directory;
  request.body = dump_json(body);
  return request;
}

HerdRequest start_exec_request(const std::string& exec, const ExecOrder& order) {
  HerdRequest request;
  request.method = "POST";
  request.target = "/exec/" + docker_client::url_encode(exec) + "/start";
  request.body = dump_json(json{{"Detach", false}, {"Tty", order.terminal}});
  request.headers.push_back(std::string(docker_client::end_marks_header) + ": 1");
  return request;
}

HerdRequest resize_request(const std::string& path, int rows, int columns) {
  HerdRequest request = brief_request(
      "POST", path + "/resize?h=" + std::to_string(rows) + "&w=" + std::to_string(columns));
  request.repeatable = true;
  return request;
}

HerdRequest inspect_exec_request(const std::string& exec) {
  return brief_request("GET", "/exec/" + docker_client::url_encode(exec) + "/json");
}

Result<std::string> id_of_exec(const Result<HerdReply>& reply) {
  if (!reply) return reply.error();
  if (reply->status >= 400) return refusal_of(*reply);
  const auto document = parse_json(reply->body);
  std::string id = document ? text_member(*document, "Id") : "";
  if (id.empty()) return Error(errc::daemon_lost, "the herd did not return the id of the exec");
  return id;
}

std::optional<int> exit_code_in(const Result<HerdReply>& reply) {
  if (!reply || reply->status >= 400) return std::nullopt;
  const auto document = parse_json(reply->body);
  if (!document || member(*document, "Running") != false) return std::nullopt;
  const json& code = member(*document, "ExitCode");
  return code.is_number() ? std::optional(code.get<int>()) : std::nullopt;
}

std::optional<Result<int>> ExecEnd::check(const Result<HerdReply>& reply, Clock::time_point now) {
  const auto code = exit_code_in(reply);
  ran_on_ = ran_on_ || (!code && now - output_ended_ > not_run_within);
  host_was_away_ =
      host_was_away_ || (reply && reply->status >= 400 && reply->status != too_many_requests);
  const bool was_cut = code && (host_was_away_ || (ran_on_ && code == not_run));
  if (code && !was_cut) return *code;
  if (!was_cut && reply && now - output_ended_ <= knows_code_within) return std::nullopt;
  return Error(errc::peer_lost,
               "the connection to the program was lost, and its exit code is unknown");
}

}  // namespace dockherd::cli
