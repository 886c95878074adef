#include "agent/store/record.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {

namespace {

constexpr std::int64_t noon = 1'800'000'000, a_day = 86'400;

Record version_on(std::vector<std::string> hosts, std::int64_t term = 1) {
  Record record;
  record.key = "job/x";
  record.stamp = {term, "writer", 1};
  record.hosts = std::move(hosts);
  record.written = noon;
  record.body = {{"term", term}};
  return record;
}

TEST(Record, two_of_three_hosts_agree_and_of_two_the_first_by_name) {
  EXPECT_TRUE(version_on({"a", "b", "c"}).is_agreed_by({"b", "c"}, {}));
  EXPECT_FALSE(version_on({"a", "b", "c"}).is_agreed_by({"a", "d"}, {}));
  EXPECT_TRUE(version_on({"b", "a"}).is_agreed_by({"a"}, {}));
  EXPECT_FALSE(version_on({"b", "a"}).is_agreed_by({"b"}, {}));
}

TEST(Record, while_its_hosts_change_the_former_ones_must_agree_too) {
  Record record = version_on({"a", "d", "e"});
  record.former = {"a", "b", "c"};
  EXPECT_FALSE(record.is_agreed_by({"a", "d", "e"}, {}));
  EXPECT_FALSE(record.is_agreed_by({"a", "b", "c"}, {}));
  EXPECT_TRUE(record.is_agreed_by({"a", "b", "d"}, {}));
}

TEST(Record, without_a_majority_all_hosts_that_are_not_forgotten_must_agree) {
  const Record record = version_on({"a", "b", "c"});
  EXPECT_FALSE(record.is_agreed_by({"a"}, {"c"}));
  EXPECT_TRUE(record.is_agreed_by({"a", "b"}, {"c"}));
  EXPECT_TRUE(record.is_agreed_by({"b"}, {"a", "c"}));
}

TEST(Replica, takes_no_version_before_its_promise) {
  Replica copy;
  EXPECT_TRUE(copy.promise({5, "writer", 0}));
  EXPECT_FALSE(copy.promise({4, "writer", 0}));
  EXPECT_FALSE(copy.take(version_on({"a"}, 4)));
  EXPECT_TRUE(copy.record.key.empty());
  EXPECT_TRUE(copy.take(version_on({"a"}, 5)));
  EXPECT_FALSE(copy.promise({5, "writer", 0}));
}

TEST(RecordReading, has_the_newest_version_once_a_majority_of_its_hosts_has_answered) {
  const Record old = version_on({"a", "b", "c"}, 1), moved = version_on({"b", "d", "e"}, 2);
  RecordReading reading = read_copies(old, {{"a", old}, {"b", moved}}, {}, noon);
  EXPECT_EQ(reading.newest.stamp, moved.stamp);
  EXPECT_FALSE(reading.is_complete);
  reading = read_copies(old, {{"a", old}, {"b", moved}, {"d", moved}}, {}, noon);
  EXPECT_TRUE(reading.is_complete);
}

TEST(RecordReading, hosts_without_a_record_have_missed_a_young_one_and_have_removed_an_old_one) {
  const Record record = version_on({"a", "b", "c"});
  const std::map<std::string, Record> replicas{{"a", record}, {"b", Record()}, {"c", Record()}};
  EXPECT_EQ(read_copies(record, replicas, {}, noon + 60).newest.body, record.body);
  EXPECT_TRUE(read_copies(record, replicas, {}, noon + a_day).newest.is_void);
  EXPECT_TRUE(read_copies(record, replicas, {}, noon - a_day).newest.is_void);
}

TEST(RecordReading, of_an_old_record_is_complete_when_all_hosts_that_are_left_have_answered) {
  const Record record = version_on({"a", "b", "c"});
  const std::map<std::string, Record> replicas{{"a", record}, {"b", Record()}};
  EXPECT_FALSE(read_copies(record, replicas, {}, noon + a_day).is_complete);
  const RecordReading reading = read_copies(record, replicas, {"c"}, noon + a_day);
  EXPECT_TRUE(reading.is_complete);
  EXPECT_EQ(reading.newest.body, record.body);
}

TEST(RecordReading, a_change_of_hosts_that_no_former_host_knows_is_of_a_removed_record) {
  Record record = version_on({"a", "b", "d"}, 2);
  record.former = {"a", "b", "c"};
  const Record before = version_on(record.former);
  EXPECT_TRUE(read_copies(record, {{"a", Record()}, {"b", Record()}, {"d", record}}, {}, noon)
                  .newest.is_void);
  EXPECT_FALSE(read_copies(record, {{"a", before}, {"b", Record()}, {"d", record}}, {}, noon)
                   .newest.is_void);
}

TEST(Body, may_lack_members_and_have_unknown_ones) {
  const auto stamp = struct_from<Stamp>({{"term", 3}, {"later", true}}, "the stamp");
  EXPECT_EQ(stamp.value(), (Stamp{3, "", 0}));
}

TEST(Body, that_is_no_object_or_has_a_wrong_type_is_an_error) {
  for (const char* text : {"null", "[]", "7", R"({"term":"3"})", R"({"writer":[]})"}) {
    const auto stamp = struct_from<Stamp>(json::parse(text), "the stamp");
    ASSERT_FALSE(stamp) << text;
    EXPECT_THAT(stamp.error().message, testing::StartsWith("the stamp is malformed: "));
  }
}

TEST(RecordVote, is_read_with_the_copy_or_without_one) {
  const Record record = version_on({"a"});
  const json promise{{"yes", true}, {"promised", record.stamp}, {"card", record}};
  EXPECT_EQ(vote_from(promise, true).value().record.body, record.body);
  const json nothing_held{{"yes", true}, {"promised", record.stamp}, {"card", Record()}};
  EXPECT_TRUE(vote_from(nothing_held, true).value().record.key.empty());
  EXPECT_TRUE(vote_from({{"yes", true}, {"promised", record.stamp}}, false).value().yes);
  EXPECT_FALSE(vote_from({{"yes", false}, {"promised", record.stamp}}, true).value().yes);
}

TEST(RecordVote, that_is_damaged_is_an_error_and_not_a_host_without_the_record) {
  const Record record = version_on({"a"});
  const json whole{{"yes", true}, {"promised", record.stamp}, {"card", record}};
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
