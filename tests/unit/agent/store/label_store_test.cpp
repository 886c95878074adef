#include "agent/store/label_store.hpp"

#include <gtest/gtest.h>

#include "trust/ownership.hpp"

namespace dockherd::agent {
namespace {

TEST(LabelStore, an_entry_is_read_back_from_its_volume_and_only_as_its_own_kind) {
  for (const bool has_owner : {false, true}) {
    const LocalKind kind{"dockherd.note", "dockherd-note-", has_owner};
    const json volume = volume_for(kind, {"dockherd-note-1", "text"});
    ASSERT_TRUE(entry_in(kind, volume));
    EXPECT_EQ(entry_in(kind, volume)->name, "dockherd-note-1");
    EXPECT_EQ(entry_in(kind, volume)->text, "text");
    EXPECT_FALSE(entry_in({"dockherd.note", "dockherd-other-", has_owner}, volume));
  }
}

TEST(LabelStore, a_volume_that_an_operator_has_created_is_no_entry) {
  for (const bool has_owner : {false, true}) {
    const LocalKind kind{"dockherd.note", "dockherd-note-", has_owner};
    json volume = volume_for(kind, {"dockherd-note-1", "text"});
    trust::set_owner(volume, "ann");
    EXPECT_FALSE(entry_in(kind, volume));
  }
}

}  // namespace
}  // namespace dockherd::agent
