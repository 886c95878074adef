#include "agent/controllers/workloads/webhook.hpp"

#include <utility>

#include "agent/state/reschedule_rules.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/backoff.hpp"
#include "base/wakeup.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_posts = 64;
constexpr std::chrono::seconds loss_told_after{5};
constexpr int most_post_retries = 6;
constexpr long longest_post_seconds = 10;
constexpr std::chrono::minutes failure_silence{10};

std::size_t ignore_body(char*, std::size_t size, std::size_t count, void*) {
  return size * count;
}

}  // namespace

Webhook::Webhook(Herd& herd, const Leader& leader, ControlLoop& loop) : herd_(herd) {
  if (!is_set()) return;
  curl_.emplace(herd.tasks.executor(), 1);
  herd.events.container_event.connect(std::bind_front(&Webhook::note, this));
  loop.add("lost hosts", [this, &leader] {
    note_losses(leader.is_here());
    return std::chrono::seconds(1);
  });
}

asio::awaitable<Result<void>> Webhook::post(std::string url, std::string json_text) {
  Wakeup ended(herd_.tasks.executor());
  CURLcode result = CURLE_FAILED_INIT;
  docker_client::CurlLoop::Done on_end = [&](CURLcode code) {
    result = code;
    ended.wake();
  };
  const std::shared_ptr<curl_slist> headers(
      curl_slist_append(nullptr, "Content-Type: application/json"), curl_slist_free_all);
  const std::shared_ptr<CURL> easy(curl_easy_init(), [this](CURL* handle) {
    curl_->stop(handle);
    curl_easy_cleanup(handle);
  });
  curl_->prepare(easy.get());
  curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(easy.get(), CURLOPT_POSTFIELDS, json_text.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_WRITEFUNCTION, ignore_body);
  curl_easy_setopt(easy.get(), CURLOPT_TIMEOUT, longest_post_seconds);
  curl_easy_setopt(easy.get(), CURLOPT_FORBID_REUSE, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_QUICK_EXIT,
                   1L);  // Otherwise a timeout would wait for the name lookup to finish.
  curl_->start(easy.get(), &on_end);
  co_await ended.wait();
  long status = 0;
  curl_easy_getinfo(easy.get(), CURLINFO_RESPONSE_CODE, &status);
  if (status / 100 == 2) co_return Result<void>();
  co_return Error(errc::not_sent, result == CURLE_OK ? "status " + std::to_string(status)
                                                     : curl_easy_strerror(result));
}

asio::awaitable<Result<void>> Webhook::send(std::string event, std::string text, json details) {
  const NodeSettings& settings = herd_.settings;
  details.update(
      {{"event", event}, {"text", text}, {"herd", settings.herd}, {"time", wall_seconds(herd_)}});
  auto sent = co_await post(settings.webhook, dump_json(details));
  if (!sent)
    herd_.log->warn("the webhook was not told event={} error={}", event,
                    loggable(sent.error().message));
  co_return sent;
}

void Webhook::tell(std::string event, std::string text, json details) {
  if (!is_set()) return;
  if (under_way_ == most_posts)
    return herd_.log->warn("too much waits for the webhook event={}", event);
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

void Webhook::note_losses(bool is_leader) {
  const TimePoint now = herd_.clock.now();
  const std::set<std::string> before = std::exchange(lost_, {});
  for (const LostNode& host : herd_.nodes.lost(now)) {
    if (now - host.since < loss_told_after) continue;
    lost_.insert(host.hostname);
    if (is_leader && !before.contains(host.hostname))
      tell("host-lost", host.hostname + " is lost: " + host.reason, {{"host", host.hostname}});
  }
}

}  // namespace dockherd::agent
