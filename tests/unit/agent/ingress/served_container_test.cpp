#include "model/served_container.hpp"

#include <gmock/gmock.h>

#include "docker_client/docker_codec.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// What the daemon's list says of a running container, with these members besides.
std::optional<model::ServedContainer> read(const std::string& members,
                                           const std::string& state = "running") {
  const auto summary = docker_client::decode_container_summary(
      R"({"Id":")" + std::string(64, 'a') + R"(","Names":["/web"],"Image":"web","State":")" +
      state + R"(","Created":1,)" + members + "}");
  EXPECT_TRUE(summary) << members;
  return model::read_served(*summary);
}

const std::string published =
    R"("Ports":[{"IP":"0.0.0.0","PrivatePort":80,"PublicPort":8080,"Type":"tcp"},)"
    R"({"IP":"::","PrivatePort":80,"PublicPort":8080,"Type":"tcp"},)"
    R"({"PrivatePort":443,"Type":"tcp"},)"
    R"({"IP":"127.0.0.1","PrivatePort":90,"PublicPort":9090,"Type":"tcp"},)"
    R"({"IP":"0.0.0.0","PrivatePort":53,"PublicPort":5353,"Type":"udp"}])";

TEST(ReadServed, has_the_ports_that_are_published_for_everybody) {
  const auto served = read(published);
  ASSERT_TRUE(served);
  EXPECT_EQ(served->id, std::string(64, 'a'));
  EXPECT_THAT(served->ports, ElementsAre(model::PublishedPort{5353, 53, true},
                                         model::PublishedPort{8080, 80, false}));
  EXPECT_THAT(served->web, IsEmpty());
}

TEST(ReadServed, is_nothing_without_ports_and_names_or_when_it_does_not_run) {
  EXPECT_FALSE(read(R"("Ports":[])"));
  EXPECT_FALSE(read(R"("Ports":[{"PrivatePort":443,"Type":"tcp"}])"));
  for (const char* state : {"exited", "paused", "created"}) EXPECT_FALSE(read(published, state));
}

TEST(ReadServed, has_its_addresses_by_network) {
  const auto served = read(published + R"(,"NetworkSettings":{"Networks":{
      "shop":{"IPAddress":"10.77.128.2"},"none yet":{"IPAddress":""},"host":{"IPAddress":""}}})");
  ASSERT_TRUE(served);
  EXPECT_THAT(served->addresses, ElementsAre(model::NetworkAddress{"shop", "10.77.128.2"},
                                             model::NetworkAddress{"host", "127.0.0.1"}));
}

TEST(ReadServed, is_ready_when_it_is_healthy_or_has_no_check) {
  const struct {
    const char* status;
    bool is_ready;
  } cases[] = {{"Up 3 minutes", true},
               {"Up 3 minutes (healthy)", true},
               {"Up 3 seconds (health: starting)", false},
               {"Up 3 minutes (unhealthy)", false}};
  for (const auto& one : cases) {
    const auto served = read(published + R"(,"Status":")" + one.status + "\"");
    ASSERT_TRUE(served);
    EXPECT_EQ(served->is_ready, one.is_ready) << one.status;
  }
}

TEST(ReadServed, finds_names_on_the_web_and_the_port_that_answers) {
  const auto served = read(
      R"("Ports":[{"PrivatePort":9000,"Type":"tcp"},{"PrivatePort":3000,"Type":"tcp"}],)"
      R"("Labels":{"dockherd.http":"Shop.example.org, example.org/shop/,,a b,shop.example.org"})");
  ASSERT_TRUE(served);
  EXPECT_THAT(served->web, ElementsAre("shop.example.org/", "example.org/shop/"));
  EXPECT_EQ(served->web_port, 3000) << "the lowest";
  const auto chosen = read(R"("Labels":{"dockherd.http":"a.org","dockherd.http.port":"8000"})");
  ASSERT_TRUE(chosen);
  EXPECT_EQ(chosen->web_port, 8000);
  const auto plain = read(R"("Labels":{"dockherd.http":"a.org"})");
  ASSERT_TRUE(plain);
  EXPECT_EQ(plain->web_port, 80);
}

TEST(ReadServed, has_ports_that_the_herd_publishes_for_it) {
  const auto served = read(R"("Labels":{"dockherd.proxy-protocol":"true",)"
                           R"("dockherd.asked":"{\"served\":{\"25/tcp\":\"2525\"}}"})");
  ASSERT_TRUE(served);
  EXPECT_THAT(served->ports, ElementsAre(model::PublishedPort{2525, 25, false, false}));
  EXPECT_EQ(served->proxy, "v2");
}

TEST(WebName, is_a_host_a_path_or_both) {
  const struct {
    const char* text;
    const char* name;
  } good[] = {{"shop.example.org", "shop.example.org/"},
              {" SHOP.example.org/Cart/ ", "shop.example.org/Cart/"},
              {"/shop", "/shop/"},
              {"*.Example.org/a", "*.example.org/a/"},
              {"localhost", "localhost/"}};
  for (const auto& one : good) EXPECT_EQ(model::web_name(one.text), one.name) << one.text;
  for (const char* bad : {"", "/", " ", "*.org", "*", "a.*.org", "*.org/a.b", "http://shop",
                          "shop:80", "a b", "a/\"b", "a/b?c", "a/%2e", "\xc3\xa4.org"}) {
    EXPECT_EQ(model::web_name(bad), std::nullopt) << bad;
  }
}

TEST(RouteOptions, read_the_same_as_they_were_written_and_refuse_mistakes) {
  const auto options =
      model::read_route_options({{"dockherd.http.allow", "10.1.2.3/8, 2001:DB8::1"},
                                 {"dockherd.http.protocol", "GRPC"},
                                 {"dockherd.http.sticky", ""},
                                 {"dockherd.http.of-another-tool", "x"}});
  ASSERT_TRUE(options);
  EXPECT_THAT(options->allowed, ElementsAre("10.0.0.0/8", "2001:db8::1/128"));
  EXPECT_TRUE(options->is_http2 && !options->is_sticky);
  EXPECT_TRUE(model::read_route_options(model::labels_for(*options)).value() == *options);
  for (const char* subnets : {",", "10.0.0.0/33", "10.0.0.1,office", "10.0.0.0/"})
    EXPECT_FALSE(model::read_route_options({{"dockherd.http.allow", subnets}})) << subnets;
  EXPECT_FALSE(model::read_route_options({{"dockherd.http.strip_prefix", "true"}}));
}

TEST(CheckEntryLabels, names_the_label_that_is_not_understood) {
  const auto complaint = [](const char* label, const char* value) {
    json body;
    body["Labels"][label] = value;
    const auto checked = model::check_ingress_labels(body);
    return checked ? "" : checked.error().message;
  };
  for (const char* good : {"", "Shop.example.org", "a.org, b.org/shop,", "a.org,\n/shop\n"}) {
    EXPECT_EQ(complaint("dockherd.http", good), "");
  }
  for (const char* bad : {"http://shop", "*example.org", "a.org b.org", "shop:8080"}) {
    EXPECT_THAT(complaint("dockherd.http", bad), testing::HasSubstr(quote_json(bad)));
  }
  EXPECT_EQ(complaint("dockherd.http.port", "3000"), "");
  EXPECT_THAT(complaint("dockherd.http.port", "web"), testing::HasSubstr("1 to 65535"));
  EXPECT_EQ(complaint("dockherd.proxy-protocol", "v1"), "");
  EXPECT_THAT(complaint("dockherd.proxy-protocol", "off"), testing::HasSubstr("v1 or v2"));
}

}  // namespace
}  // namespace dockherd::agent
