#include "agent/problems/notifier.hpp"

#include "agent/store/agent_steps.hpp"
#include "base/durations.hpp"
#include "base/hex.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

/// The setting `webhook` acts as a channel. No stored channel can have its name.
constexpr const char* setting_channel = "(webhook setting)";
constexpr std::chrono::seconds heartbeat_interval{60};
/// A channel that has failed for this long is told so when it works again.
constexpr std::chrono::minutes reported_outage{10};
constexpr std::chrono::seconds peers_reconnect_within{15};

Notification recovery_notification(Duration outage) {
  Notification message;
  message.event = "channel-recovered";
  message.title = "notifications work again";
  message.text = "Notifications to this channel have failed for " +
                 duration_text(std::chrono::duration_cast<std::chrono::seconds>(outage).count()) +
                 ". To see what has happened: dockherd problems --all";
  return message;
}

}  // namespace

Result<OpenChannel> Notifier::open(const Record& record) const {
  auto channel = body_of<Channel>(record);
  if (!channel) return channel.error();
  auto url = trust::unseal(channel->sealed, keys_);
  if (!url) return url.error();
  return OpenChannel{*std::move(channel), *std::move(url)};
}

std::vector<OpenChannel> Notifier::channels() {
  std::vector<OpenChannel> all;
  std::map<std::string, Attempts> before = std::exchange(attempts_, {});
  for (const Store::Version& record : store_.all(channels_prefix)) {
    if (auto channel = open(*record)) {
      all.push_back(*std::move(channel));
    } else {
      attempts_[record->key.substr(channels_prefix.size())].error = channel.error().message;
    }
  }
  if (!herd_.settings.webhook.empty()) {
    all.emplace_back().url = herd_.settings.webhook;
    all.back().channel.name = all.back().channel.id = setting_channel;
  }
  for (const auto& [channel, url] : all) {
    Attempts& attempts = attempts_[channel.name];
    if (before[channel.name].channel_id == channel.id) attempts = before[channel.name];
    attempts.channel_id = channel.id;
  }
  return all;
}

bool Notifier::is_for_the_setting(const LedgerEntry& entry) const {
  if (entry.problem.kind != problem_kinds::host_lost.name) return true;
  // An older agent that leads the records reports lost hosts itself.
  const std::vector<NodeId> others = herd_.nodes.named(leader_.host());
  return !entry.is_open() || others.empty() || book_.leader().is_candidate(others.front());
}

std::vector<LedgerEntry> Notifier::due_for(const Channel& channel,
                                           const ProblemTracker& tracker) const {
  std::vector<LedgerEntry> due;
  for (const LedgerEntry& entry : book_.ledger().entries) {
    if (!entry.is_due_for(channel.id) ||
        (entry.is_open() && !tracker.is_confirmed(entry.problem.id())) ||
        (entry.problem.kind == problem_kinds::channel_failing.name &&
         entry.problem.subject == channel.name) ||
        (channel.name == setting_channel
             ? !is_for_the_setting(entry)
             : book_.ledger().is_held_back(entry, channel.id, wall_seconds(herd_))))
      continue;
    due.push_back(entry);
    if (channel.type == ChannelType::webhook) break;  // Programs get one event for each problem.
  }
  std::stable_partition(due.begin(), due.end(), [](const LedgerEntry& entry) {
    return entry.state() == NotifiedAs::error;
  });
  return due;
}

void Notifier::send_due(const ProblemTracker& tracker) {
  const TimePoint now = herd_.clock.now();
  const bool has_rejoined = was_cut_off_ && !tracker.may_be_cut_off();
  was_cut_off_ = tracker.may_be_cut_off();
  for (OpenChannel& each : channels()) {
    const std::string key = "notify/" + each.channel.name;
    Attempts& attempts = attempts_[each.channel.name];
    if (has_rejoined && !attempts.error.empty()) {
      // The fault was not the channel's. But a long outage may have cut off all hosts, and then no
      // other host has reported it.
      if (now - attempts.failing_since < reported_outage) attempts.error.clear();
      attempts.next = now + peers_reconnect_within;
    }
    attempts.is_reachable &= tracker.may_be_cut_off();
    if (now < attempts.next || !loop_.is_free(key)) continue;
    Notification message;
    std::vector<LedgerEntry> due;
    if (each.channel.type != ChannelType::heartbeat) {
      due = due_for(each.channel, tracker);
      if (due.empty() && attempts.next - attempts.failing_since < reported_outage)
        attempts.error.clear();
      if (due.empty() && attempts.error.empty()) continue;
      message = due.empty() ? recovery_notification(now - attempts.failing_since)
                            : notification_of(due, book_.ledger());
    }
    if (!due.empty() && tracker.may_be_cut_off() && !attempts.is_reachable) {
      loop_.begin(key, probe(std::move(each)));
      continue;
    }
    if (each.channel.name == setting_channel && !due.empty() && due.front().is_open() &&
        due.front().problem.kind == problem_kinds::host_lost.name) {
      message.event = "host-lost";
      message.details["host"] = due.front().problem.subject;
    }
    loop_.begin(key, send_and_note(std::move(each), std::move(message), std::move(due)));
  }
}

asio::awaitable<DeliveryOutcome> Notifier::send(OpenChannel to, Notification message) {
  const MessageOrigin origin{herd_.settings.herd, wall_seconds(herd_), hex_of(herd_.random())};
  return deliver(herd_.clock, delivery_for(to, message, origin));
}

void Notifier::note_failure(const Channel& channel, const DeliveryOutcome& outcome) {
  const TimePoint now = herd_.clock.now();
  Attempts& attempts = attempts_[channel.name];
  attempts.is_reachable = false;
  if (std::exchange(attempts.error, outcome.error).empty()) {
    attempts.failing_since = now;
    attempts.backoff.reset();
    herd_.log->warn("a notification was not sent channel={} error={}", loggable(channel.name),
                    loggable(outcome.error));
  }
  Duration delay = attempts.backoff.next();
  if (channel.type == ChannelType::heartbeat) delay = std::min<Duration>(delay, heartbeat_interval);
  attempts.next = now + std::max(delay, outcome.retry_after);
}

/// When a host's network returns, it can reach a channel before it has found its peers again. So it
/// reports them as lost only if they stay away while the network works.
asio::awaitable<Result<void>> Notifier::probe(OpenChannel to) {
  Delivery delivery = delivery_for(to, {}, {});
  delivery.only_connects = true;
  const DeliveryOutcome connected = co_await deliver(herd_.clock, std::move(delivery));
  if (connected.error.empty()) {
    Attempts& attempts = attempts_[to.channel.name];
    attempts.is_reachable = true;
    attempts.next = herd_.clock.now() + peers_reconnect_within;
  } else {
    note_failure(to.channel, connected);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> Notifier::send_and_note(OpenChannel to, Notification message,
                                                      std::vector<LedgerEntry> due) {
  const DeliveryOutcome sent = co_await send(to, std::move(message));
  if (!sent.error.empty()) {
    note_failure(to.channel, sent);
    co_return Result<void>();
  }
  Attempts& attempts = attempts_[to.channel.name];
  attempts.error.clear();
  if (to.channel.type == ChannelType::heartbeat)
    attempts.next = herd_.clock.now() + heartbeat_interval;
  book_.update([&](ProblemLedger& ledger) {
    for (const LedgerEntry& entry : due) ledger.note_sent(entry, to.channel.id);
    return !due.empty();
  });
  co_return Result<void>();
}

void Notifier::check_channels(Survey& survey) const {
  for (const auto& [name, attempts] : attempts_) {
    if (attempts.error.empty()) continue;
    Problem& problem = survey.add(make_problem(
        problem_kinds::channel_failing, name, Severity::warning,
        "notifications to " + name + " fail on " + herd_.settings.hostname + ": " + attempts.error,
        "Check its address, and that this host can reach it."));
    if (name != setting_channel) {
      problem.remedy += " To try it:";
      problem.commands = {"dockherd notify test " + name};
    }
  }
}

}  // namespace dockherd::agent
