#include "agent/controllers/workloads/webhook.hpp"

#include <utility>

#include "agent/state/reschedule_rules.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_posts = 64;
constexpr std::chrono::seconds longest_post_pause{32}, loss_told_after{5};
constexpr std::chrono::minutes failure_silence{10};

}  // namespace

asio::awaitable<Result<void>> Webhook::send(std::string event, std::string text,
                                            json details) const {
  const NodeSettings& settings = parts_.herd.settings;
  details.update(
      {{"event", event}, {"text", text}, {"herd", settings.herd}, {"time", parts_.now()}});
  auto sent = co_await parts_.outside.post(settings.webhook, dump_json(details));
  if (!sent)
    parts_.herd.log->warn("the webhook was not told event={} error={}", event,
                          loggable(sent.error().message));
  co_return sent;
}

void Webhook::tell(std::string event, std::string text, json details) {
  if (!is_set()) return;
  if (under_way_ == most_posts)
    return parts_.herd.log->warn("too much waits for the webhook event={}", event);
  ++under_way_;
  parts_.herd.tasks.spawn("webhook", insist(std::move(event), std::move(text), std::move(details)));
}

asio::awaitable<void> Webhook::insist(std::string event, std::string text, json details) {
  for (std::chrono::seconds pause{1};; pause *= 2) {
    if (auto sent = co_await send(event, text, details); sent || pause > longest_post_pause) break;
    co_await parts_.pause(pause);
  }
  --under_way_;
}

void Webhook::note(const docker_client::DockerEvent& event) {
  if (const auto old_host = event.attributes.find(started_empty_label);
      old_host != event.attributes.end() && event.action == "create") {
    const std::string& here = parts_.herd.settings.hostname;
    tell("container-started-empty",
         event.name + " is rescheduled to " + here + " without its data, which is on " +
             old_host->second,
         {{"id", event.id},
          {"name", event.name},
          {"host", here},
          {"data_host", old_host->second},
          {"owner", find_text(json(event.attributes), trust::owner_label)}});
  }
  if (!is_set() || (event.action != "kill" && event.action != "die")) return;
  const TimePoint now = parts_.herd.clock.now();
  std::erase_if(silenced_, [now](const auto& each) { return now - each.second > failure_silence; });
  const json attributes = event.attributes;
  const std::string code = find_text(attributes, "exitCode");
  if (code == "0" || is_task(event.name, find_text(attributes, task_label))) return;
  if (!silenced_.emplace(event.id, now).second || event.action == "kill") return;
  const std::string& host = parts_.herd.settings.hostname;
  tell("container-failed", event.name + " on " + host + " has ended with exit code " + code,
       {{"id", event.id},
        {"name", event.name},
        {"host", host},
        {"owner", find_text(attributes, trust::owner_label)}});
}

void Webhook::note_losses(bool is_keeper) {
  const TimePoint now = parts_.herd.clock.now();
  const std::set<std::string> before = std::exchange(lost_, {});
  for (const LostNode& host : parts_.herd.nodes.lost(now)) {
    if (now - host.since < loss_told_after) continue;
    lost_.insert(host.hostname);
    if (is_keeper && !before.contains(host.hostname))
      tell("host-lost", host.hostname + " is lost: " + host.reason, {{"host", host.hostname}});
  }
}

}  // namespace dockherd::agent
