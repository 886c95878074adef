#include "cli/output/listing.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/containers/container_rows.hpp"
#include "cli/containers/image_rows.hpp"
#include "cli/herd/connect_errors.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/text_table.hpp"

using namespace dockherd;
using namespace dockherd::cli;
using testing::HasSubstr;

namespace {

Listing two_rows() {
  Listing listing;
  listing.columns = {{"Name", "NAME"}, {"State", "STATE"}, {"Labels", "LABELS", false}};
  listing.key = "Name";
  listing.rows = {json{{"Name", "wörk"}, {"State", "running"}, {"Labels", {{"app", "web"}}}},
                  json{{"Name", "a\x1b[2Jb"}, {"State", "lost"}, {"Labels", json()}}};
  return listing;
}

std::string with_format(const std::string& format) {
  ListingFlags flags;
  flags.format = format;
  const auto text = render(two_rows(), flags, false);
  return text ? *text : text.error().message;
}

TEST(Listing, is_a_table_whose_columns_stand_below_each_other) {
  EXPECT_EQ(*render(two_rows(), {}, false),
            "NAME        STATE\n"
            "wörk        running\n"
            "a\\x1b[2Jb   lost\n");
  EXPECT_THAT(*render(two_rows(), {}, true), HasSubstr("\x1b[32mrunning\x1b[0m"));
}

TEST(Listing, leaves_out_what_a_narrow_terminal_has_no_room_for) {
  Listing listing = two_rows();
  EXPECT_EQ(*render(listing, {}, false, 18), "NAME\nwörk\na\\x1b[2Jb\n");
  EXPECT_EQ(*render(listing, {}, false, 19), *render(listing, {}, false));
  listing.columns[0].spare = 1;
  EXPECT_EQ(*render(listing, {}, false, 18), "STATE\nrunning\nlost\n");
  ListingFlags flags;
  flags.whole = true;
  EXPECT_EQ(*render(listing, flags, false, 18), *render(listing, {}, false));
}

TEST(TextTable, wraps_between_words) {
  EXPECT_THAT(wrapped("wörd by word averyveryverylongone x", 9),
              testing::ElementsAre("wörd by", "word", "averyveryverylongone", "x"));
  EXPECT_THAT(wrapped("", 9), testing::ElementsAre(""));
}

TEST(TlsAdvice, fits_what_went_wrong) {
  EXPECT_THAT(*tls_advice(CURLE_PEER_FAILED_VERIFICATION, "SSL certificate problem: self-signed"),
              HasSubstr("--tls-ca"));
  EXPECT_THAT(*tls_advice(CURLE_PEER_FAILED_VERIFICATION,
                          "SSL: no alternative certificate subject name matches target host name"),
              HasSubstr("use a host name"));
  EXPECT_EQ(tls_advice(CURLE_COULDNT_CONNECT, "Connection refused"), std::nullopt);
}

TEST(Listing, quiet_has_only_the_names) {
  ListingFlags flags;
  flags.quiet = true;
  EXPECT_THAT(*render(two_rows(), flags, true), HasSubstr("wörk\n"));
  Listing listing = two_rows();
  listing.rows = {json{{"Name", {"a", "b"}}}};
  EXPECT_EQ(*render(listing, flags, true), "a\nb\n");
}

TEST(Listing, format_knows_fields_functions_and_labels) {
  EXPECT_EQ(with_format("{{.Name}} is {{ upper .State }}"),
            "wörk is RUNNING\na\\x1b[2Jb is LOST\n");
  EXPECT_EQ(with_format("{{.Label \"app\"}}-{{json .Labels}}"), "web-{\"app\":\"web\"}\n-null\n");
  EXPECT_EQ(with_format("{{.Labels}}\\n"), "app=web\n\n\n\n");
  const std::string lines = with_format("json");
  EXPECT_EQ(lines, with_format("{{json .}}"));
  EXPECT_EQ(json::parse(lines.substr(0, lines.find('\n'))), two_rows().rows.front());
  EXPECT_EQ(with_format("table {{.State}}\\t{{.Name}}"),
            "STATE     NAME\nrunning   wörk\nlost      a\\x1b[2Jb\n");
}

TEST(Listing, what_a_format_gets_wrong_is_said) {
  EXPECT_THAT(with_format("{{.Nmae}}"),
              HasSubstr("there is no field .Nmae, expected one of Name, State, Labels (did you "
                        "mean \"Name\"?)"));
  EXPECT_THAT(with_format("{{.Name"), HasSubstr("has no }}"));
  EXPECT_THAT(with_format("{{range .}}"), HasSubstr("{{range .}} is not understood"));
  EXPECT_THAT(with_format("{{.Label app}}"), HasSubstr("in double quotes"));
}

TEST(ContainerRows, show_what_docker_ps_shows) {
  const json entry = json::parse(R"({"Id":"0123456789abcdef","Names":["/other/web","/web"],
      "dockerInstance":"host1","Image":"busybox","Command":"httpd -f -p 80 -h /srv/www",
      "Created":1000,"State":"running","Status":"Up 5 minutes","Labels":{"app":"web"},
      "Ports":[{"IP":"10.0.0.1","PrivatePort":80,"PublicPort":8080,"Type":"tcp"},
               {"PrivatePort":443,"Type":"tcp"}]})");
  const json row = container_row(entry, false, std::chrono::seconds(1300));
  EXPECT_EQ(row["ID"], "0123456789ab");
  EXPECT_EQ(row["Name"], "web");
  EXPECT_EQ(row["Command"], "\"httpd -f -p 80 -h /…\"");
  EXPECT_EQ(row["RunningFor"], "5 minutes ago");
  EXPECT_EQ(row["Ports"], "10.0.0.1:8080->80/tcp, 443/tcp");
  EXPECT_EQ(container_row(entry, true, {})["ID"], "0123456789abcdef");
  EXPECT_TRUE(runs(entry));
  for (const Column& column : container_columns) EXPECT_TRUE(row.contains(column.field));
}

TEST(ContainerRows, show_ports_where_they_can_be_connected_to) {
  const json ports = json::parse(R"([
      {"IP":"0.0.0.0","PrivatePort":80,"PublicPort":8090,"Type":"tcp"},
      {"IP":"::","PrivatePort":80,"PublicPort":8090,"Type":"tcp"},
      {"IP":"127.0.0.1","PrivatePort":81,"PublicPort":8091,"Type":"tcp"}])");
  EXPECT_EQ(ports_text(ports, "10.0.0.2"), "10.0.0.2:8090->80/tcp, 127.0.0.1:8091->81/tcp");
  EXPECT_EQ(ports_text(ports), "0.0.0.0:8090->80/tcp, [::]:8090->80/tcp, 127.0.0.1:8091->81/tcp");
  const json nodes = json::parse(R"([
      {"hostname":"h1","address":"10.0.0.1:8080","endpoint":"tcp://10.9.9.1:49152"},
      {"hostname":"h2","address":"127.0.0.1:8080","endpoint":"tcp://10.0.0.2:49152"},
      {"hostname":"h3","state":"lost"}])");
  EXPECT_EQ(model::addresses_in(nodes),
            (HostAddresses{{"h1", "10.0.0.1"}, {"h2", "10.0.0.2"}, {"h3", ""}}));
}

TEST(ImageRows, say_who_has_an_image_and_who_lacks_it) {
  const json answer = json::parse(R"({"images":[
      {"statusCode":200,"dockerInstance":"h1","Response":{"Body":[
          {"Id":"sha256:0123456789abcdef","RepoTags":["a:1","a:2"],"Size":2000000},
          {"Id":"sha256:fedcba9876543210","RepoTags":null,"Size":1}]}},
      {"statusCode":200,"dockerInstance":"h2","Response":{"Body":[
          {"Id":"sha256:aaaaaaaaaaaaaaaa","RepoTags":["a:1"],"Size":2000000}]}},
      {"statusCode":502,"dockerInstance":"h3","error":"daemon down"}]})");
  const auto rows = image_rows(answer, false);
  ASSERT_EQ(rows.size(), 3U);
  EXPECT_EQ(rows[0]["Name"], "a:1");
  EXPECT_EQ(rows[0]["ID"], json::parse(R"(["0123456789ab","aaaaaaaaaaaa"])"));
  EXPECT_EQ(rows[0]["Hosts"], json::parse(R"(["h1","h2"])"));
  EXPECT_EQ(rows[0]["Missing"], json::array());
  EXPECT_EQ(rows[1]["ID"], "0123456789ab");
  EXPECT_EQ(rows[1]["Missing"], json::parse(R"(["h2"])"));
  EXPECT_EQ(rows[2]["Name"], "<none>");
}

TEST(ImageRows, a_host_with_an_outdated_tag_lacks_the_new_image_and_has_the_old_one) {
  const json answer = json::parse(R"({"images":[
      {"statusCode":200,"dockerInstance":"h1","Response":{"Body":[
          {"Id":"new","RepoTags":["a:1"]}, {"Id":"old"}]}},
      {"statusCode":200,"dockerInstance":"h2","Response":{"Body":[
          {"Id":"old","RepoTags":["a:1"]}]}},
      {"statusCode":200,"dockerInstance":"h3","Response":{"Body":[
          {"Id":"new-in-the-other-store","RepoTags":["a:1"]}]}}]})");
  const auto rows = image_rows(answer, false, [](const std::string& image) {
    return json{{"RootFS", {{"Layers", json::array({image == "old" ? "1" : "2"})}}}};
  });
  ASSERT_EQ(rows.size(), 2U);
  EXPECT_EQ(rows[0]["Missing"], json::array({"h2"}));
  EXPECT_EQ(rows[1]["Missing"], json::array({"h3"}));
}

TEST(RowFormat, without_a_field_says_what_there_is) {
  const std::string_view fields[] = {"Name"};
  const auto slip = RowFormat::parse("jsn", fields);
  ASSERT_FALSE(slip);
  EXPECT_THAT(slip.error().message, HasSubstr("json, table, or a template such as '{{.Name}}'"));
}

}  // namespace
