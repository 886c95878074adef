#include "agent/runtime/replace/move_record.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

struct MoveRecordTest : testing::Test {
  MoveRecordTest() {
    record.token = "0123abcd";
    record.id = std::string(64, 'a');
    record.name = "db";
    record.home = "host2@1";
    record.volumes = {"data"};
    record.ran = true;
    left = {record.id, leaving_name("db", record.id), false, true, ""};
  }

  MoveRecord record;
  SeenContainer left;
  SeenContainer ready{"b", "db", true, true, "healthy"};
  SeenContainer ended{"b", "db", false, true, ""};
  SeenContainer never_run{"b", "db", false, false, ""};
};

TEST_F(MoveRecordTest, is_read_again_but_not_under_another_name) {
  LocalEntry entry{record.volume_name(), dump_json(stored_form_of(record))};
  EXPECT_EQ(record_in(entry), record);
  entry.name += "-back";
  EXPECT_FALSE(record_in(entry));
}

TEST_F(MoveRecordTest, the_old_one_does_not_run_again_while_the_new_one_may_have_written) {
  EXPECT_EQ(ending_of(record, left, ready, false), MoveEnding::finish);
  EXPECT_EQ(ending_of(record, left, std::nullopt, true), MoveEnding::wait);
  EXPECT_EQ(ending_of(record, left, ended, false), MoveEnding::wait);
  EXPECT_EQ(ending_of(record, left, ended, true), MoveEnding::roll_back);
  EXPECT_EQ(ending_of(record, left, never_run, false), MoveEnding::roll_back);
  left.name = "db";
  EXPECT_EQ(ending_of(record, left, std::nullopt, false), MoveEnding::roll_back);
}

TEST_F(MoveRecordTest, what_may_have_served_clients_is_not_discarded) {
  record.was_handed_over = true;
  for (const bool starts_first : {false, true}) {
    record.starts_first = starts_first;
    EXPECT_FALSE(may_discard(record, left, ended, false));
    EXPECT_FALSE(may_discard(record, left, SeenContainer(), false));
    EXPECT_TRUE(may_discard(record, left, never_run, false));
  }
  record.was_handed_over = false;
  EXPECT_FALSE(may_discard(record, SeenContainer(), SeenContainer(), false))
      << "it may have been finished";
}

}  // namespace
}  // namespace dockherd::agent
