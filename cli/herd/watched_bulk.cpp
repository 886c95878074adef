#include "cli/herd/watched_bulk.hpp"

#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>

#include "base/event_time.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/progress.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

/// A bulk with a label may continue an earlier one, so the events of the last hour count, too.
constexpr std::int64_t look_back_nano = 3'600'000'000'000;
constexpr std::chrono::milliseconds bulk_turn{200};
/// How long the herd may take to agree that the host which had the request first is lost.
constexpr std::chrono::seconds agreement_limit{30};
constexpr std::chrono::seconds repeat_pause{1};

std::string events_target(const BulkWatch& watch) {
  json filters{{"type", {"container"}}, {"event", {watch.event}}};
  if (!watch.label.empty()) filters["label"] = json::array({watch.label});
  // With `since` the daemons also send past events, so none is missed while the stream opens.
  const std::int64_t since = now_nano() - (watch.label.empty() ? 0 : look_back_nano);
  return "/events?since=" + event_time_text(since) +
         "&filters=" + docker_client::url_encode(dump_json(filters));
}

void say(const std::string& text) {
  std::fputs(text.c_str(), stderr);
}

/// Counts the bulk's containers as their events arrive, each once.
class EventCount {
 public:
  EventCount(const BulkWatch& watch, Progress& progress) : watch_(watch), progress_(progress) {}

  void take(std::string_view piece) {
    text_ += piece;
    for (;;) {
      const auto newline = text_.find('\n');
      if (newline == std::string::npos) return;
      if (const auto event = parse_json(text_.substr(0, newline))) count(*event);
      text_.erase(0, newline + 1);
    }
  }

 private:
  void count(const json& event) {
    const json& actor = member(event, "Actor");
    const std::string id = text_member(actor, "ID");
    if (watch_.label.empty() && !watch_.ids.contains(id)) return;
    if (!seen_.insert(id).second) return;
    say(progress_.advance(text_member(member(actor, "Attributes"), "node.name")));
  }

  const BulkWatch& watch_;
  Progress& progress_;
  std::string text_;
  std::set<std::string> seen_;
};

/// Whether the herd refuses because a create with the same key is still running.
bool is_under_way(const HerdReply& reply) {
  return reply.status == 409 && refusal_of(reply).field == "key";
}

/// The bulk's reply; nothing when Ctrl-C came first. If the same create is already running, this
/// waits for it. When the bulk's host is lost, another host is asked, which may refuse for a while.
std::optional<Result<HerdReply>> reply_to(HerdClient& herd, const json& request) {
  using std::chrono::steady_clock;
  const auto last_try = steady_clock::now() + agreement_limit;
  bool repeated = false;
  for (;;) {
    const auto bulk = herd.begin(request_of(request));
    // After Ctrl-C the user is told that the herd goes on, so the request must have been sent. A
    // second Ctrl-C ends the program.
    while (!bulk->ended() && !(interrupted() && bulk->was_sent())) herd.turn(bulk_turn);
    if (!bulk->ended()) return std::nullopt;
    auto reply = bulk->take();
    repeated = repeated || bulk->went_elsewhere();
    const bool waits = reply && is_under_way(*reply);
    const bool is_early = repeated && reply && reply->status == 503;
    if (!waits && (!is_early || steady_clock::now() > last_try)) return reply;
    herd.pause(repeat_pause);
    if (interrupted()) return std::nullopt;
  }
}

std::map<std::string, std::size_t> done_by_host(const json& answer) {
  std::map<std::string, std::size_t> done;
  for (const json& item : list_member(answer, "containers")) {
    if (number_member(item, "statusCode") < 400) ++done[text_member(item, "dockerInstance")];
  }
  return done;
}

}  // namespace

Result<json> run_watched(HerdClient& herd, const json& request, const BulkWatch& watch) {
  const InterruptWatch interrupts;
  const bool shown = !watch.asked.empty();
  Progress progress(watch.done_word, watch.asked,
                    shown && errors_are_terminal() ? terminal_width() : 0);
  EventCount count(watch, progress);
  std::unique_ptr<HerdTransfer> events;  // The bulk also works without them.
  if (shown) {
    HerdRequest question;
    question.target = events_target(watch);
    events =
        herd.begin(std::move(question), [&count](std::string_view piece) { count.take(piece); });
  }
  say(progress.begin());
  const auto reply = reply_to(herd, request);
  if (!reply) {
    say(progress.end());
    return Error(errc::canceled, "no longer waiting, but the herd continues" +
                                     (shown ? " (" + progress.total_text() + " so far)" : ""));
  }
  auto answer = *reply ? answer_of(**reply) : Result<json>(reply->error());
  say(answer ? progress.end_with(done_by_host(*answer)) : progress.end());
  return answer;
}

}  // namespace dockherd::cli
