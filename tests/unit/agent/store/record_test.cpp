#include "agent/store/record.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {

namespace {

Record version_on(std::vector<std::string> hosts, std::int64_t term = 1) {
  Record record;
  record.key = "job/x";
  record.stamp = {term, "writer", 1};
  record.hosts = std::move(hosts);
  record.body = {{"term", term}};
  return record;
}

TEST(Record, two_of_three_hosts_agree_and_of_two_the_first_by_name) {
  EXPECT_TRUE(version_on({"a", "b", "c"}).is_agreed_by({"b", "c"}, {}));
  EXPECT_FALSE(version_on({"a", "b", "c"}).is_agreed_by({"a", "d"}, {}));
  EXPECT_TRUE(version_on({"b", "a"}).is_agreed_by({"a"}, {}));
  EXPECT_FALSE(version_on({"b", "a"}).is_agreed_by({"b"}, {}));
}

Record created_as(const std::string& id, std::vector<std::string> hosts, std::int64_t term) {
  Record record = version_on(std::move(hosts), term);
  record.creation_id = id;
  return record;
}

TEST(Record, conflicts_with_a_record_that_was_created_independently) {
  const Record own = created_as("x", {"a", "b", "c"}, 1);
  EXPECT_TRUE(own.conflicts_with(created_as("y", {"d", "e"}, 2)));
  EXPECT_FALSE(own.conflicts_with(created_as("x", {"d", "e"}, 2)));
  EXPECT_FALSE(own.conflicts_with(created_as("y", {"a", "b", "c"}, 2))) << "a race of two writers";
  EXPECT_TRUE(own.conflicts_with(created_as("y", {"a", "b", "c"}, terms_per_era)));
}

TEST(Record, conflicts_with_a_record_that_has_moved_to_its_hosts) {
  const Record own = created_as(creation_id_for({1, "w", 0}, {"a", "b", "c"}), {"a", "b", "c"}, 1);
  EXPECT_TRUE(
      own.conflicts_with(created_as(creation_id_for({2, "w", 0}, {"a", "b"}), own.hosts, 2)));
}

TEST(Record, a_write_by_an_earlier_release_is_no_conflict) {
  const Record without_id = version_on({"a", "b"}, 2);
  EXPECT_FALSE(created_as("x", {"a", "b"}, 1).conflicts_with(without_id));
  EXPECT_TRUE(created_as("x", {"a"}, 1).conflicts_with(without_id));
  EXPECT_TRUE(without_id.conflicts_with(created_as("x", {"a"}, 3)));
  const Record migrated = created_as(std::string(unknown_creation), {"a", "b", "c"}, 3);
  EXPECT_FALSE(without_id.conflicts_with(migrated));
  EXPECT_TRUE(created_as("x", {"a", "b"}, 1).conflicts_with(migrated));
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

RecordVote vote_with(const Record& copy, bool is_reliable = true) {
  return {true, copy.stamp, copy, is_reliable && !copy.key.empty()};
}

TEST(RecordReading, has_the_newest_version_once_a_majority_of_its_hosts_has_answered) {
  const Record old = version_on({"a", "b", "c"}, 1), moved = version_on({"b", "d", "e"}, 2);
  std::map<std::string, RecordVote> votes{{"a", vote_with(old)}, {"b", vote_with(moved)}};
  EXPECT_EQ(read_copies(old, votes, {}, 0).newest.stamp, moved.stamp);
  EXPECT_FALSE(read_copies(old, votes, {}, 0).is_complete);
  votes["d"] = vote_with(moved);
  EXPECT_TRUE(read_copies(old, votes, {}, 0).is_complete);
}

TEST(RecordReading, hosts_without_a_reliable_copy_neither_remove_it_nor_make_a_majority) {
  const Record record = version_on({"a", "b", "c"});
  for (const RecordVote& doubtful : {vote_with(Record()), vote_with(record, false)}) {
    std::map<std::string, RecordVote> votes{{"a", vote_with(record)}, {"b", doubtful}};
    EXPECT_FALSE(read_copies(record, votes, {}, 0).is_complete);
    RecordReading reading = read_copies(record, votes, {"c"}, 0);
    EXPECT_TRUE(reading.is_complete && reading.overrides_forgotten);
    votes["c"] = doubtful;
    reading = read_copies(record, votes, {}, 0);
    EXPECT_TRUE(reading.is_complete && !reading.overrides_forgotten);
    EXPECT_EQ(reading.newest.body, record.body);
  }
}

TEST(RecordReading, in_a_later_era_needs_every_host) {
  const Record record = version_on({"a", "b"});
  EXPECT_TRUE(read_copies(record, {{"a", vote_with(record)}}, {}, 0).is_complete);
  EXPECT_FALSE(read_copies(record, {{"a", vote_with(record)}}, {}, 1).is_complete);
}

TEST(Record, a_tombstone_removes_only_its_own_lineage) {
  Record tombstone = version_on({"a"}, 9), live = version_on({"a"}, 1);
  tombstone.is_void = true;
  tombstone.lineage = live.lineage = "first";
  EXPECT_TRUE(tombstone.supersedes(live));
  live.lineage = "second";
  EXPECT_FALSE(tombstone.supersedes(live));
  EXPECT_TRUE(live.supersedes(tombstone));
  live.lineage.clear();
  tombstone.stamp.term += terms_per_era;
  EXPECT_TRUE(tombstone.supersedes(live));
  live.written = tombstone.written + 1;
  EXPECT_FALSE(tombstone.supersedes(live));
}

TEST(Record, remembers_replaced_hosts_and_that_an_earlier_release_has_dropped_some) {
  Record record = version_on({"a", "b", "c"});
  record.move_to({"a", "b", "d"});
  record.former.clear();
  EXPECT_THAT(record.possible_holders(), testing::ElementsAre("a", "b", "c", "d"));
  record.strays.clear();
  record.move_to({"a", "b", "e"});
  EXPECT_THAT(record.possible_holders(), testing::ElementsAre("", "a", "b", "d", "e"));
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
