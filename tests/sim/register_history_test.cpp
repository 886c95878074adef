#include "tests/sim/register_history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::sim {

namespace {

RegisterOperation appended(std::int64_t invoked, std::optional<std::int64_t> acknowledged,
                           std::vector<int> read) {
  return {false, invoked, acknowledged, std::move(read)};
}

RegisterOperation removal(std::int64_t invoked, std::optional<std::int64_t> acknowledged,
                          std::vector<int> read) {
  return {true, invoked, acknowledged, std::move(read)};
}

/// Operation 1 has created the register.
std::vector<std::string> violations_after_creation(std::map<int, RegisterOperation> operations,
                                                   std::optional<std::int64_t> absent = {}) {
  operations[1] = appended(1, 2, {});
  return violations_in({std::move(operations), absent});
}

TEST(RegisterHistory, operations_that_overlap_may_take_effect_in_either_order) {
  EXPECT_THAT(violations_after_creation({{2, appended(3, 6, {1, 3})}, {3, appended(4, 5, {1})}}),
              testing::IsEmpty());
}

TEST(RegisterHistory, an_operation_without_an_answer_may_count_or_not) {
  const auto unanswered = appended(3, {}, {1});
  EXPECT_THAT(violations_after_creation({{2, unanswered}, {3, appended(4, 5, {1})}}),
              testing::IsEmpty());
  EXPECT_THAT(violations_after_creation({{2, unanswered}, {3, appended(4, 5, {1, 2})}}),
              testing::IsEmpty());
}

TEST(RegisterHistory, a_lost_update_is_found) {
  EXPECT_THAT(violations_after_creation({{2, appended(3, 6, {1})}, {3, appended(4, 5, {1})}}),
              testing::ElementsAre("3 was acknowledged and is lost"));
}

TEST(RegisterHistory, an_order_against_real_time_is_found) {
  EXPECT_THAT(violations_after_creation({{2, appended(3, 4, {1, 3})}, {3, appended(5, 6, {1})}}),
              testing::ElementsAre("2 stands behind one that began after its end"));
}

TEST(RegisterHistory, a_value_that_nobody_wrote_there_is_found) {
  EXPECT_THAT(violations_after_creation({{2, appended(3, 4, {1, 7})}}),
              testing::ElementsAre("7 stands where it was never written"));
  EXPECT_THAT(violations_after_creation({{2, appended(3, 4, {1, 1})}}),
              testing::Contains("1 stands where it was never written"));
}

TEST(RegisterHistory, a_register_that_returns_after_its_removal_is_found) {
  EXPECT_THAT(violations_after_creation({{2, removal(3, 4, {1})}, {3, appended(5, 6, {1})}}),
              testing::ElementsAre("3 was acknowledged and is lost"));
  EXPECT_THAT(violations_after_creation({{2, removal(3, {}, {1})}, {3, appended(5, 6, {1})}}, 4),
              testing::Contains("3 found the register after it was gone"));
}

TEST(RegisterHistory, a_register_may_be_gone_only_by_a_removal_of_its_last_version) {
  const std::string unexplained = "the register is gone, and no removal explains it";
  EXPECT_THAT(violations_after_creation({{2, removal(3, {}, {1})}}, 9), testing::IsEmpty());
  EXPECT_THAT(violations_after_creation({}, 9), testing::ElementsAre(unexplained));
  EXPECT_THAT(violations_after_creation({{2, removal(3, {}, {1})}, {3, appended(4, 5, {1})}}, 9),
              testing::ElementsAre(unexplained));
}

}  // namespace

}  // namespace dockherd::sim
