#include "agent/controllers/certificates/certificate_rules.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

class CertificateOrders : public testing::Test {
 protected:
  static constexpr std::int64_t start = 1'800'000'000, hour = 3'600, day = 24 * hour;

  /// The times of the attempts, counted from the call, when each ends by `end`.
  std::vector<std::int64_t> attempts_within(std::int64_t seconds,
                                            const std::function<void()>& end) {
    std::vector<std::int64_t> times;
    for (const std::int64_t begin = facts.now; facts.now < begin + seconds; facts.now += 10) {
      if (!is_due(certificate, facts)) continue;
      times.push_back(facts.now - begin);
      begin_order(certificate, facts, "order", "agent");
      end();
    }
    return times;
  }
  void fail() { fail_order(certificate, "refused", true, facts.now); }
  void succeed() { complete_order(certificate, "sealed", facts.now, facts.now + 90 * day, facts); }

  Certificate certificate;
  OrderFacts facts{start, "directory", "method"};
};

TEST_F(CertificateOrders, fail_fewer_than_five_times_an_hour_and_then_once_a_day) {
  const auto times = attempts_within(10 * day, [this] { fail(); });
  for (std::size_t i = 4; i < times.size(); ++i) EXPECT_GT(times[i] - times[i - 4], hour);
  EXPECT_EQ(times.back() - times[times.size() - 2], day);
}

TEST_F(CertificateOrders, are_hurried_by_other_settings_but_not_without_end) {
  const auto fail_and_change = [this] {
    fail();
    facts.method += "x";
  };
  EXPECT_THAT(attempts_within(2'000, fail_and_change), ElementsAre(0, 10, 20, 30, 930, 1'830));
}

TEST_F(CertificateOrders, of_agents_that_die_have_the_same_pauses) {
  EXPECT_THAT(attempts_within(hour, [] {}), ElementsAre(0, 10, 130, 1'030));
}

TEST_F(CertificateOrders, wait_for_an_agent_that_is_at_work_but_not_for_ever) {
  facts.is_under_way = true;
  EXPECT_THAT(attempts_within(1'000, [] {}), ElementsAre(0, longest_order_seconds));
}

TEST_F(CertificateOrders, renew_after_two_thirds_and_for_another_authority) {
  EXPECT_THAT(attempts_within(100 * day, [this] { succeed(); }), ElementsAre(0, 60 * day));
  EXPECT_FALSE(can_be_dropped(certificate, facts.now));
  EXPECT_TRUE(can_be_dropped(certificate, start + 151 * day));
  facts.directory = "another";
  EXPECT_TRUE(is_due(certificate, facts));
}

TEST_F(CertificateOrders, soon_find_an_authority_that_was_long_away) {
  attempts_within(day, [this] { fail_order(certificate, "away", false, facts.now); });
  EXPECT_THAT(attempts_within(130, [this] { succeed(); }), testing::SizeIs(1));
}

TEST_F(CertificateOrders, heed_the_time_in_a_rate_limit_s_error) {
  fail_order(certificate, "rateLimited :: retry after 2027-01-17 08:00:00 UTC: see", true, start);
  EXPECT_EQ(certificate.next_attempt, start + 2 * day);
}

TEST_F(CertificateOrders, do_not_repeat_quickly_when_the_clock_is_far_ahead) {
  const auto get_an_old_one = [this] { complete_order(certificate, "sealed", 0, 90 * day, facts); };
  EXPECT_THAT(attempts_within(2 * day, get_an_old_one), ElementsAre(0, day));
}

TEST(AcmeAccounts, make_at_most_as_many_orders_as_lets_encrypt_allows) {
  AcmeAccount account;
  int orders = 0;
  while (orders < 1'000 && take_order(account, 1'000)) ++orders;
  EXPECT_EQ(orders, 250);
  EXPECT_FALSE(take_order(account, 1'035));
  EXPECT_TRUE(take_order(account, 1'036));
}

TEST(CertificatePlans, have_one_for_each_public_name_that_nothing_else_covers) {
  IngressPlan ingress;
  for (const char* route :
       {"a.org/", "a.org/shop/", "*.b.org/", "x.b.org/", "file.org/", "/any/", "localhost/",
        "10.0.0.1/", "nas.lan/", "bob.org/", "own.org/", "inside.org/"})
    ingress.web[route];
  ingress.uncertified = {"bob.org/"};
  ingress.private_names = {"inside.org/"};
  ingress.options["own.org/"].certificate = "none";
  config::NodeOptions settings;
  std::set<std::string> issued;
  const auto planned = [&](bool has_key = true) {
    return plan_certificates(ingress, settings,
                             {has_key, [](const auto& name) { return name == "file.org"; },
                              [&issued](const auto& name) { return issued.contains(name); }});
  };
  EXPECT_THAT(planned().refused.at("a.org"), HasSubstr("acmeEmail"));
  settings.acme.email = "admin@a.org";
  EXPECT_THAT(planned(false).refused.at("a.org"), HasSubstr("no key"));
  EXPECT_THAT(planned().refused.at("*.b.org"), HasSubstr("acmeDns"));
  EXPECT_EQ(planned().name_for("x.b.org"), "x.b.org");
  settings.acme.dns_provider = "hetzner";
  EXPECT_THAT(planned().wanted,
              ElementsAre(Pair("*.b.org", Challenge::dns), Pair("a.org", Challenge::http),
                          Pair("inside.org", Challenge::dns)));
  issued = {"x.b.org"};
  EXPECT_EQ(planned().name_for("x.b.org"), "x.b.org") << "it is renewed while the wildcard fails";
  issued.insert("*.b.org");
  EXPECT_EQ(planned().name_for("x.b.org"), "*.b.org");
}

}  // namespace
}  // namespace dockherd::agent
