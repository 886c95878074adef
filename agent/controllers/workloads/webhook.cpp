#include "agent/controllers/workloads/webhook.hpp"

#include <utility>

#include "agent/controllers/workloads/delivery.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/backoff.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_posts = 64;

constexpr int most_post_retries = 6;

constexpr std::chrono::minutes failure_silence{10};

}  // namespace

Webhook::Webhook(Herd& herd) : herd_(herd) {
  if (is_set()) herd.events.container_event.connect(std::bind_front(&Webhook::note, this));
}

asio::awaitable<Result<void>> Webhook::send(std::string event, std::string text, json details) {
  const NodeSettings& settings = herd_.settings;
  details.update(
      {{"event", event}, {"text", text}, {"herd", settings.herd}, {"time", wall_seconds(herd_)}});
  Delivery post;
  post.url = settings.webhook;
  post.headers = {"Content-Type: application/json"};
  post.body = dump_json(details);
  const DeliveryOutcome sent = co_await deliver(herd_.clock, std::move(post));
  if (sent.error.empty()) co_return Result<void>();
  herd_.log->warn("the webhook could not be called event={} error={}", event, loggable(sent.error));
  co_return Error(errc::not_sent, sent.error);
}

void Webhook::tell(std::string event, std::string text, json details) {
  if (!is_set()) return;
  if (under_way_ == most_posts)
    return herd_.log->warn("the webhook's queue is full event={}", event);
  ++under_way_;
  herd_.tasks.spawn("webhook", insist(std::move(event), std::move(text), std::move(details)));
}

asio::awaitable<void> Webhook::insist(std::string event, std::string text, json details) {
  Backoff backoff(std::chrono::seconds(1), std::chrono::minutes(1));
  for (int retries = 0;; ++retries) {
    if (auto sent = co_await send(event, text, details); sent || retries == most_post_retries)
      break;
    co_await herd_.clock.sleep_for(backoff.next());
  }
  --under_way_;
}

void Webhook::note(const docker_client::DockerEvent& event) {
  if (const auto old_host = event.attributes.find(started_empty_label);
      old_host != event.attributes.end() && event.action == "create") {
    const std::string& here = herd_.settings.hostname;
    tell("container-started-empty",
         event.name + " is rescheduled to " + here + " without its data, which is on " +
             old_host->second,
         {{"id", event.id},
          {"name", event.name},
          {"host", here},
          {"data_host", old_host->second},
          {"owner", find_text(json(event.attributes), trust::owner_label)}});
  }
  if (event.action != "kill" && event.action != "die") return;
  const TimePoint now = herd_.clock.now();
  std::erase_if(silenced_, [now](const auto& each) { return now - each.second > failure_silence; });
  const json attributes = event.attributes;
  const std::string code = find_text(attributes, "exitCode");
  if (code == "0" || is_task(event.name, find_text(attributes, task_label))) return;
  if (!silenced_.emplace(event.id, now).second || event.action == "kill") return;
  const std::string& host = herd_.settings.hostname;
  tell("container-failed", event.name + " on " + host + " has ended with exit code " + code,
       {{"id", event.id},
        {"name", event.name},
        {"host", host},
        {"owner", find_text(attributes, trust::owner_label)}});
}

}  // namespace dockherd::agent
