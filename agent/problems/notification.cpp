#include "agent/problems/notification.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

#include "base/durations.hpp"
#include "base/text.hpp"
#include "trust/base64.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_consequences = 10, max_title_bytes = 150;
/// Slack splits longer text, Discord refuses it, and ntfy turns it into an attachment.
constexpr std::size_t slack_limit = 4'000, discord_limit = 2'000, ntfy_limit = 4'000,
                      mail_limit = 100'000;
constexpr int discord_suppress_embeds = 4;
constexpr std::size_t base64_line_length = 76;

std::string text_of_entry(const LedgerEntry& entry, const ProblemLedger& ledger) {
  const Problem& problem = entry.problem;
  if (!entry.is_open())
    return "Resolved after " + duration_text(problem.resolved - problem.started) + ": " +
           problem.cause;
  std::string text =
      (problem.severity == Severity::error ? "Problem: " : "Warning: ") + problem.cause;
  if (!problem.remedy.empty()) text += "\n" + problem.full_remedy();
  std::vector<Problem> consequences;
  for (const LedgerEntry& other : ledger.entries) {
    if (other.is_open() && other.problem.caused_by == problem.id())
      consequences.push_back(other.problem);
  }
  // What needs a decision, such as a failover, must not be among those that are left out.
  std::stable_partition(consequences.begin(), consequences.end(), [](const Problem& each) {
    return each.kind == problem_kinds::volume_at_risk.name ||
           each.kind == problem_kinds::no_quorum.name;
  });
  if (!consequences.empty()) text += "\nAs a result:";
  for (std::size_t i = 0; i < std::min(consequences.size(), max_consequences); ++i)
    text += "\n- " + consequences[i].cause;
  if (consequences.size() > max_consequences)
    text +=
        fmt::format("\n- {} more; see dockherd problems", consequences.size() - max_consequences);
  return text;
}

std::string as_plain_text(char c) {
  return {c};
}

std::string escaped_for_slack(char c) {
  return c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : as_plain_text(c);
}

std::string escaped_for_discord(char c) {
  return (!std::string_view(R"(\*_~`|<>#-[]:@)").contains(c) ? "" : "\\") + as_plain_text(c);
}

/// Valid UTF-8 of at most `limit` bytes. It is never cut within a character or its escape.
std::string fitted(const std::string& text, std::size_t limit, std::string (*escape)(char)) {
  constexpr std::string_view cut_mark = "\n(shortened; see dockherd problems)";
  std::string result;
  std::size_t cut = 0;
  for (const char c : json_or_null(quote_json(text)).get<std::string>()) {
    const bool begins_character = (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
    if (begins_character && result.size() + cut_mark.size() <= limit) cut = result.size();
    result += escape(static_cast<unsigned char>(c) < ' ' && c != '\n' ? ' ' : c);
    if (result.size() > limit) return result.substr(0, cut).append(cut_mark);
  }
  return result;
}

/// For a header of HTTP or mail. A "?" could begin an encoded word.
std::string header_text(std::string text) {
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~' || c == '?'; }, '_');
  return shortened(text, max_title_bytes);
}

std::string mail_text(const Channel& channel, const std::string& subject, const std::string& text,
                      const MessageOrigin& origin) {
  std::string mail = fmt::format(
      "Date: {:%a, %d %b %Y %H:%M:%S} +0000\r\nFrom: dockherd <{}>\r\nTo: {}\r\nSubject: {}\r\n"
      "Message-ID: <{}{}>\r\nAuto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n"
      "Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n",
      fmt::gmtime(static_cast<std::time_t>(origin.time)), channel.sender,
      join(channel.recipients, ",\r\n "), subject, origin.id,
      channel.sender.substr(std::min(channel.sender.find('@'), channel.sender.size())));
  const std::string encoded = trust::to_base64(fitted(
      text + "\n", mail_limit, [](char c) { return c == '\n' ? "\r\n" : as_plain_text(c); }));
  for (std::size_t at = 0; at < encoded.size(); at += base64_line_length)
    mail += encoded.substr(at, base64_line_length) + "\r\n";
  return mail;
}

}  // namespace

Notification notification_of(const std::vector<LedgerEntry>& due, const ProblemLedger& ledger) {
  const auto open = static_cast<std::size_t>(std::ranges::count_if(due, &LedgerEntry::is_open));
  const Problem& first = due.front().problem;
  Notification message;
  message.event = open > 0 ? "problem-started" : "problem-resolved";
  message.title =
      due.size() == 1
          ? fmt::format("{}{}: {}", open > 0 ? "" : "resolved: ", first.kind, first.subject)
          : fmt::format("problems: {} new, {} resolved", open, due.size() - open);
  std::vector<std::string> parts;
  for (const LedgerEntry& entry : due) {
    parts.push_back(text_of_entry(entry, ledger));
    message.is_urgent |= entry.state() == NotifiedAs::error;
  }
  message.text = join(parts, "\n\n");
  message.details["problem"] = first;
  return message;
}

Delivery delivery_for(const OpenChannel& to, const Notification& message,
                      const MessageOrigin& origin) {
  const std::string label = "[" + origin.herd + "] ", title = header_text(label + message.title);
  Delivery delivery;
  delivery.url = to.url;
  delivery.headers = {"Content-Type: application/json"};
  switch (to.channel.type) {
    case ChannelType::webhook: {
      json body = message.details;
      body.update({{"event", message.event},
                   {"text", message.text},
                   {"herd", origin.herd},
                   {"time", origin.time}});
      delivery.body = dump_json(body);
      break;
    }
    case ChannelType::slack:
      delivery.body =
          dump_json({{"text", fitted(label + message.text, slack_limit, escaped_for_slack)},
                     {"mrkdwn", false},
                     {"unfurl_links", false}});
      break;
    case ChannelType::discord:
      delivery.body =
          dump_json({{"content", fitted(label + message.text, discord_limit, escaped_for_discord)},
                     {"allowed_mentions", {{"parse", json::array()}}},
                     {"flags", discord_suppress_embeds}});
      break;
    case ChannelType::ntfy:
      delivery.headers = {"Content-Type: text/plain; charset=utf-8", "X-Title: " + title,
                          message.is_urgent ? "X-Priority: high" : "X-Priority: default"};
      delivery.body = fitted(message.text, ntfy_limit, as_plain_text);
      break;
    case ChannelType::mail:
      delivery.headers.clear();
      delivery.sender = to.channel.sender;
      delivery.recipients = to.channel.recipients;
      delivery.body = mail_text(to.channel, title, message.text, origin);
      break;
    case ChannelType::heartbeat:
      delivery.headers.clear();
      break;
  }
  return delivery;
}

}  // namespace dockherd::agent
