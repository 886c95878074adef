#include "agent/problems/channel.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <memory>

#include "agent/controllers/workloads/fields.hpp"
#include "base/words.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_channel_url_bytes = 2'048, max_recipients = 20,
                      max_mail_address_bytes = 254;

struct UrlParts {
  std::string scheme, host, path;
};

/// Empty unless it is a URL with a scheme.
UrlParts parts_of_url(const std::string& url) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), curl_url_cleanup);
  const bool is_printable = std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~'; });
  if (url.size() > max_channel_url_bytes || !is_printable ||
      curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK)
    return {};
  const auto part = [&parsed](CURLUPart which) {
    char* text = nullptr;
    curl_url_get(parsed.get(), which, &text, 0);
    const std::unique_ptr<char, decltype(&curl_free)> owned(text, curl_free);
    return text == nullptr ? "" : lower_case(text);
  };
  return {part(CURLUPART_SCHEME), part(CURLUPART_HOST), part(CURLUPART_PATH)};
}

ChannelType guess_type(const UrlParts& url) {
  const auto is_in = [&url](const std::string& domain) {
    return url.host == domain || url.host.ends_with("." + domain);
  };
  if (url.scheme.starts_with("smtp")) return ChannelType::mail;
  if (is_in("slack.com")) return ChannelType::slack;
  if (is_in("discord.com") || is_in("discordapp.com")) return ChannelType::discord;
  return url.host.starts_with("ntfy.") ? ChannelType::ntfy : ChannelType::webhook;
}

bool is_mail_address(const std::string& address) {
  return address.size() <= max_mail_address_bytes && std::ranges::count(address, '@') == 1 &&
         !address.starts_with('@') && !address.ends_with('@') &&
         is_alphanumeric(address, "@.!#$%&'*+-/=?^_`{|}~");
}

}  // namespace

Result<OpenChannel> read_channel(const json& fields) {
  if (!member_at(fields, {"url"}).is_string()) return bad_field("url", "url must be a string");
  Fields given(fields);
  OpenChannel read{{}, find_text(fields, "url")};
  Channel& channel = read.channel;
  channel.name = given.name("name");
  const UrlParts url = parts_of_url(read.url);
  channel.server = url.host;
  const std::string type = given.text("type");
  channel.type = type.empty() ? guess_type(url) : json(type).get<ChannelType>();
  given.expect(type.empty() || json(channel.type) == type, "type",
               "slack, discord, ntfy, mail, webhook or heartbeat");
  const bool is_mail = channel.type == ChannelType::mail;
  const std::string scheme = is_mail ? "smtp" : "http";
  if (url.scheme != scheme && url.scheme != scheme + "s")
    given.fail(bad_field("url", "url must be a URL that begins with " + scheme + ":// or " +
                                    scheme +
                                    "s://, with special characters in a password percent-encoded"));
  if (channel.type == ChannelType::ntfy && url.path == "/")
    given.fail(bad_field("url", "url must end with the topic, as in https://ntfy.sh/TOPIC"));
  channel.recipients = given.texts("to");
  channel.sender = given.text("from");
  if (is_mail) {
    given.expect(!channel.recipients.empty() && channel.recipients.size() <= max_recipients &&
                     std::ranges::all_of(channel.recipients, is_mail_address),
                 "to", "1 to 20 mail addresses such as ops@example.org");
    if (channel.sender.empty() && !channel.recipients.empty())
      channel.sender = channel.recipients.front();
    given.expect(is_mail_address(channel.sender), "from",
                 "a mail address such as herd@example.org");
  } else if (given.has("to") || given.has("from")) {
    given.fail(bad_field(given.has("to") ? "to" : "from",
                         "to and from are only for mail, whose url begins with smtp"));
  }
  if (auto valid = given.verdict(); !valid) return valid.error();
  return read;
}

}  // namespace dockherd::agent
