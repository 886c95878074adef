#include "agent/problems/notification.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

using testing::HasSubstr;

Delivery delivery_of(ChannelType type, const std::string& text) {
  OpenChannel to;
  to.channel.type = type;
  to.channel.sender = "herd@example.org";
  Notification message;
  message.title = message.text = text;
  return delivery_for(to, message, {"prod", 0, "1f"});
}

TEST(Notification, users_text_stays_text) {
  EXPECT_EQ(json::parse(delivery_of(ChannelType::slack, "<!channel> & *a*").body)["text"],
            "[prod] &lt;!channel&gt; &amp; *a*");
  EXPECT_EQ(json::parse(delivery_of(ChannelType::discord, "@everyone [a](b) `c`").body)["content"],
            R"(\[prod\] \@everyone \[a\](b) \`c\`)");
  EXPECT_THAT(delivery_of(ChannelType::ntfy, "a\r\nX-Email: b").headers,
              testing::Contains("X-Title: [prod] a__X-Email: b"));
  EXPECT_THAT(delivery_of(ChannelType::mail, "=?a\r\nBcc: b").body,
              HasSubstr("\r\nSubject: [prod] =_a__Bcc: b\r\n"));
  EXPECT_EQ(delivery_of(ChannelType::ntfy, "\xff").body, "\xef\xbf\xbd");
}

TEST(Notification, long_text_is_cut_between_characters_and_escapes) {
  for (const std::string unit : {"\xe2\x82\xac", "*", "&"}) {
    std::string text;
    while (text.size() < 20'000) text += unit;
    const std::string content =
        json::parse(delivery_of(ChannelType::discord, text).body)["content"];
    EXPECT_LE(content.size(), 2'000u);
    EXPECT_THAT(content, HasSubstr(unit + "\n(shortened"));
    EXPECT_LE(delivery_of(ChannelType::ntfy, text).body.size(), 4'096u);
    EXPECT_THAT(delivery_of(ChannelType::slack, text).body,
                HasSubstr((unit == "&" ? "&amp;" : unit) + "\\n(shortened"));
  }
}

TEST(Channel, has_its_type_by_its_url_and_errors_do_not_quote_that) {
  const auto outcome = [](const std::string& url, const char* more = "{}") {
    json fields = json::parse(more);
    fields.update({{"name", "ops"}, {"url", url}});
    const auto read = read_channel(fields);
    EXPECT_TRUE(read || !read.error().message.contains("SECRET")) << url;
    return read ? json(read->channel.type).get<std::string>() : "bad " + read.error().field;
  };
  EXPECT_EQ(outcome("https://hooks.slack.com/services/SECRET"), "slack");
  EXPECT_EQ(outcome("https://Discord.com/api/webhooks/1/SECRET"), "discord");
  EXPECT_EQ(outcome("https://:SECRET@ntfy.sh/topic"), "ntfy");
  EXPECT_EQ(outcome("https://notslack.com/SECRET"), "webhook");
  EXPECT_EQ(outcome("smtp://ann%40a.org:SECRET@mail.a.org:587", R"({"to": "ops@a.org"})"), "mail");
  EXPECT_EQ(outcome("smtp://mail.a.org"), "bad to");
  EXPECT_EQ(outcome("smtp://mail.a.org", R"({"to": "ops@a.org>\r\nDATA"})"), "bad to");
  EXPECT_EQ(outcome("https://a.org", R"({"to": "ops@a.org"})"), "bad to");
  EXPECT_EQ(outcome("https://a.org", R"({"type": "slak"})"), "bad type");
  for (const char* url :
       {"file:///SECRET", "a.org/SECRET", "https://ntfy.sh", "https://a.org/SECRET\nb"})
    EXPECT_EQ(outcome(url), "bad url") << url;
}

}  // namespace
}  // namespace dockherd::agent
