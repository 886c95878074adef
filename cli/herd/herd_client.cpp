#include "cli/herd/herd_client.hpp"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <stdexcept>
#include <utility>

#include "base/large_json.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/herd/last_responder.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

/// Ctrl-C is noticed within this time.
constexpr std::chrono::milliseconds longest_turn{200};
constexpr std::size_t most_json_bytes = 256u << 20;

bool only_asks(const std::string& action) {
  return action.starts_with("list-") || action.starts_with("inspect-") ||
         action.starts_with("job-") || action == "whoami" || action == "wait-volume";
}

Result<json> parsed(const HerdReply& reply) {
  auto document = parse_large_json(reply.body, most_json_bytes);
  if (document) return document;
  return Error(errc::peer_lost, "the server is not a dockherd agent: " + document.error().message);
}

}  // namespace

HerdClient::HerdClient(HerdTarget target)
    : target_(std::move(target)), signs_(target_), current_(last_responder(target_)) {
  curl_global_init(CURL_GLOBAL_DEFAULT);
  multi_ = curl_multi_init();
  if (multi_ == nullptr) throw std::runtime_error("curl_multi_init failed");
}

HerdClient::~HerdClient() {
  curl_multi_cleanup(multi_);
}

Error refusal_of(const HerdReply& reply) {
  const auto document = parse_large_json(reply.body, most_json_bytes);
  std::string message;
  Error error(errc::docker_refused, "");
  if (document && document->is_object()) {
    message = text_member(*document, "error");
    if (message.empty()) message = text_member(*document, "message");
    error.code = errc_from_string(text_member(*document, "code")).value_or(errc::docker_refused);
    error.field = text_member(*document, "field");
    error.node = text_member(*document, "dockerInstance");
  }
  if (reply.status == 404 && message == "page not found") {
    return {errc::not_sent, "the server is a Docker daemon, not a dockherd agent"};
  }
  if (message.empty()) message = "the herd answers with status " + std::to_string(reply.status);
  if (reply.status == 401)
    message =
        "the herd does not know your token, or you have sent none. Provide it with a context, "
        "$DOCKHERD_TOKEN or --token-file. An admin creates tokens with \"dockherd user add\"";
  error.message = std::move(message);
  error.docker_status = reply.status;
  return error;
}

bool may_be_done(const Error& error) {
  // With this code, only the status tells whether something was done.
  if (error.code == errc::docker_refused) return error.docker_status >= 500;
  return !nothing_was_changed(error.code);
}

HerdRequest request_of(const json& action) {
  HerdRequest request;
  request.method = "POST";
  request.body = dump_json(action);
  const bool asks = only_asks(text_member(action, "action")) || action.contains("dry_run");
  request.repeatable = asks || action.contains("key");
  if (asks) request.time_limit = question_limit;
  return request;
}

Result<json> HerdClient::action(const json& request) {
  const auto reply = call(request_of(request));
  if (!reply) return reply.error();
  return answer_of(*reply);
}

Result<json> answer_of(const HerdReply& reply) {
  auto document = parsed(reply);
  const bool accounts = document && document->is_object() && document->contains("summary");
  if (reply.status >= 400 && !accounts) return refusal_of(reply);
  return document;
}

Result<json> HerdClient::get(const std::string& target, std::chrono::seconds limit) {
  HerdRequest request;
  request.target = target;
  request.time_limit = limit;
  const auto reply = call(std::move(request));
  if (!reply) return reply.error();
  if (reply->status >= 400) return refusal_of(*reply);
  return parsed(*reply);
}

Result<HerdReply> HerdClient::call(HerdRequest request) {
  const auto transfer = begin(std::move(request));
  return wait(*transfer);
}

Result<HerdReply> HerdClient::stream(HerdRequest request, HerdTransfer::OnData on_data) {
  const auto transfer = begin(std::move(request), std::move(on_data));
  return wait(*transfer);
}

Result<HerdReply> HerdClient::wait(HerdTransfer& transfer) {
  while (!transfer.ended()) {
    if (interrupted()) return Error(errc::canceled, "interrupted");
    turn(longest_turn);
  }
  return transfer.take();
}

std::unique_ptr<HerdTransfer> HerdClient::begin(HerdRequest request, HerdTransfer::OnData on_data) {
  return std::unique_ptr<HerdTransfer>(
      new HerdTransfer(*this, std::move(request), std::move(on_data)));
}

void HerdClient::pause(std::chrono::milliseconds duration) {
  using std::chrono::steady_clock;
  const auto end = steady_clock::now() + duration;
  for (auto now = steady_clock::now(); !interrupted() && now < end; now = steady_clock::now()) {
    turn(std::min(longest_turn, std::chrono::ceil<std::chrono::milliseconds>(end - now)));
  }
}

/// Data that arrives is passed on before this returns. A transfer that has just begun starts at
/// once: curl_multi_poll() does not wait then.
void HerdClient::turn(std::chrono::milliseconds at_most) {
  curl_multi_poll(multi_, nullptr, 0, static_cast<int>(at_most.count()), nullptr);
  int running = 0;
  curl_multi_perform(multi_, &running);
  // libcurl ignores SIGPIPE while its callbacks run, so one that prints does not get it.
  if (std::ferror(stdout) != 0 && reader_has_left()) std::raise(SIGPIPE);
  int left = 0;
  while (const CURLMsg* message = curl_multi_info_read(multi_, &left)) {
    if (message->msg != CURLMSG_DONE) continue;
    const CURLcode result = message->data.result;
    HerdTransfer* transfer = nullptr;
    curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
    transfer->finish(result);
  }
}

}  // namespace dockherd::cli
