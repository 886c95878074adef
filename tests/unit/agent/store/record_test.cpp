#include "agent/store/record.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {

namespace {

constexpr std::int64_t noon = 1'800'000'000, a_day = 86'400;

Card version_on(std::vector<std::string> hosts, std::int64_t term = 1) {
  Card card;
  card.key = "job/x";
  card.stamp = {term, "writer", 1};
  card.hosts = std::move(hosts);
  card.written = noon;
  card.body = {{"term", term}};
  return card;
}

TEST(Card, two_of_three_hosts_agree_and_of_two_the_first_by_name) {
  EXPECT_TRUE(version_on({"a", "b", "c"}).is_agreed_by({"b", "c"}, {}));
  EXPECT_FALSE(version_on({"a", "b", "c"}).is_agreed_by({"a", "d"}, {}));
  EXPECT_TRUE(version_on({"b", "a"}).is_agreed_by({"a"}, {}));
  EXPECT_FALSE(version_on({"b", "a"}).is_agreed_by({"b"}, {}));
}

TEST(Card, while_its_hosts_change_the_former_ones_must_agree_too) {
  Card card = version_on({"a", "d", "e"});
  card.former = {"a", "b", "c"};
  EXPECT_FALSE(card.is_agreed_by({"a", "d", "e"}, {}));
  EXPECT_FALSE(card.is_agreed_by({"a", "b", "c"}, {}));
  EXPECT_TRUE(card.is_agreed_by({"a", "b", "d"}, {}));
}

TEST(Card, without_a_majority_all_hosts_that_are_not_forgotten_must_agree) {
  const Card card = version_on({"a", "b", "c"});
  EXPECT_FALSE(card.is_agreed_by({"a"}, {"c"}));
  EXPECT_TRUE(card.is_agreed_by({"a", "b"}, {"c"}));
  EXPECT_TRUE(card.is_agreed_by({"b"}, {"a", "c"}));
}

TEST(CardCopy, takes_no_version_before_its_promise) {
  CardCopy copy;
  EXPECT_TRUE(copy.promise({5, "writer", 0}));
  EXPECT_FALSE(copy.promise({4, "writer", 0}));
  EXPECT_FALSE(copy.take(version_on({"a"}, 4)));
  EXPECT_TRUE(copy.card.key.empty());
  EXPECT_TRUE(copy.take(version_on({"a"}, 5)));
  EXPECT_FALSE(copy.promise({5, "writer", 0}));
}

TEST(CardReading, has_the_newest_version_once_a_majority_of_its_hosts_has_answered) {
  const Card old = version_on({"a", "b", "c"}, 1), moved = version_on({"b", "d", "e"}, 2);
  CardReading reading = read_copies(old, {{"a", old}, {"b", moved}}, {}, noon);
  EXPECT_EQ(reading.newest.stamp, moved.stamp);
  EXPECT_FALSE(reading.is_complete);
  reading = read_copies(old, {{"a", old}, {"b", moved}, {"d", moved}}, {}, noon);
  EXPECT_TRUE(reading.is_complete);
}

TEST(CardReading, hosts_without_a_card_have_missed_a_young_one_and_have_removed_an_old_one) {
  const Card card = version_on({"a", "b", "c"});
  const std::map<std::string, Card> copies{{"a", card}, {"b", Card()}, {"c", Card()}};
  EXPECT_EQ(read_copies(card, copies, {}, noon + 60).newest.body, card.body);
  EXPECT_TRUE(read_copies(card, copies, {}, noon + a_day).newest.is_void);
  EXPECT_TRUE(read_copies(card, copies, {}, noon - a_day).newest.is_void);
}

TEST(CardReading, of_an_old_card_is_complete_when_all_hosts_that_are_left_have_answered) {
  const Card card = version_on({"a", "b", "c"});
  const std::map<std::string, Card> copies{{"a", card}, {"b", Card()}};
  EXPECT_FALSE(read_copies(card, copies, {}, noon + a_day).is_complete);
  const CardReading reading = read_copies(card, copies, {"c"}, noon + a_day);
  EXPECT_TRUE(reading.is_complete);
  EXPECT_EQ(reading.newest.body, card.body);
}

TEST(CardReading, a_change_of_hosts_that_no_former_host_knows_is_of_a_removed_card) {
  Card card = version_on({"a", "b", "d"}, 2);
  card.former = {"a", "b", "c"};
  const Card before = version_on(card.former);
  EXPECT_TRUE(
      read_copies(card, {{"a", Card()}, {"b", Card()}, {"d", card}}, {}, noon).newest.is_void);
  EXPECT_FALSE(
      read_copies(card, {{"a", before}, {"b", Card()}, {"d", card}}, {}, noon).newest.is_void);
}

TEST(Record, may_lack_members_and_have_unknown_ones) {
  const auto stamp = record_from<Stamp>({{"term", 3}, {"later", true}}, "the stamp");
  EXPECT_EQ(stamp.value(), (Stamp{3, "", 0}));
}

TEST(Record, that_is_no_object_or_has_a_wrong_type_is_an_error) {
  for (const char* text : {"null", "[]", "7", R"({"term":"3"})", R"({"writer":[]})"}) {
    const auto stamp = record_from<Stamp>(json::parse(text), "the stamp");
    ASSERT_FALSE(stamp) << text;
    EXPECT_THAT(stamp.error().message, testing::StartsWith("the stamp is malformed: "));
  }
}

TEST(CardVote, is_read_with_the_copy_or_without_one) {
  const Card card = version_on({"a"});
  const json promise{{"yes", true}, {"promised", card.stamp}, {"card", card}};
  EXPECT_EQ(vote_from(promise, true).value().card.body, card.body);
  const json nothing_held{{"yes", true}, {"promised", card.stamp}, {"card", Card()}};
  EXPECT_TRUE(vote_from(nothing_held, true).value().card.key.empty());
  EXPECT_TRUE(vote_from({{"yes", true}, {"promised", card.stamp}}, false).value().yes);
  EXPECT_FALSE(vote_from({{"yes", false}, {"promised", card.stamp}}, true).value().yes);
}

TEST(CardVote, that_is_damaged_is_an_error_and_not_a_host_without_the_card) {
  const Card card = version_on({"a"});
  const json whole{{"yes", true}, {"promised", card.stamp}, {"card", card}};
  for (const char* damage :
       {R"({"yes":null})", R"({"yes":"true"})", R"({"promised":null})", R"({"card":null})",
        R"({"card":"x"})", R"({"card":{"key":null}})", R"({"card":{"hosts":[]}})",
        R"({"card":{"stamp":null}})", R"({"card":{"stamp":{"term":"1"}}})"}) {
    json vote = whole;
    vote.merge_patch(json::parse(damage));
    EXPECT_FALSE(vote_from(vote, true)) << damage;
  }
}

}  // namespace

}  // namespace dockherd::agent
