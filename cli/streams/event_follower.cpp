#include "cli/streams/event_follower.hpp"

#include <utility>

#include "cli/output/json_access.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::seconds no_herd_after{30};
constexpr std::chrono::milliseconds begins_again_after{500};

}  // namespace

EventFollower::EventFollower(HerdClient& herd, std::string since, std::string types,
                             OnEvent on_event)
    : herd_(herd),
      since_(std::move(since)),
      types_(std::move(types)),
      on_event_(std::move(on_event)) {
  begin();
}

void EventFollower::begin() {
  HerdRequest request;
  request.target = "/herd/events?";
  if (!types_.empty()) request.target += "types=" + docker_client::url_encode(types_) + "&";
  if (!since_.empty()) request.target += "since=" + docker_client::url_encode(since_);
  unfinished_.clear();
  transfer_ = herd_.begin(std::move(request), [this](std::string_view piece) { take(piece); });
}

void EventFollower::take(std::string_view piece) {
  last_came_ = Clock::now();
  for (;;) {
    const auto newline = piece.find('\n');
    unfinished_ += piece.substr(0, newline);
    if (newline == std::string_view::npos) return;
    piece.remove_prefix(newline + 1);
    auto event = parse_json(std::exchange(unfinished_, ""));
    if (!event || !event->is_object()) continue;
    if (const std::string id = text_member(*event, "id"); !id.empty()) since_ = id;
    on_event_(std::move(*event));
  }
}

/// A host that stops ends its response properly, one that dies does not. In both cases the next
/// host is asked.
Result<void> EventFollower::check() {
  const bool was_open = transfer_->answered();
  const auto reply = transfer_->take();
  const bool refused = reply && reply->status >= 400;
  if (refused && reply->status != 502 && reply->status != 503) return refusal_of(*reply);
  if (!reply && !was_open && !was_let_in_) return reply.error();
  const auto now = Clock::now();
  if (was_open && !refused) last_answered_ = now;
  if (now - last_answered_ > no_herd_after) return refused ? refusal_of(*reply) : reply.error();
  was_let_in_ = true;
  herd_.pause(begins_again_after);
  begin();
  return {};
}

Result<void> EventFollower::step(std::chrono::milliseconds at_most) {
  herd_.turn(at_most);
  // No event can arrive before a host answers, so this time does not count as quiet.
  if (!transfer_->answered()) last_came_ = Clock::now();
  return transfer_->ended() ? check() : Result<void>();
}

}  // namespace dockherd::cli
