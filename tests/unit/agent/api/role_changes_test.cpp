#include "agent/api/role_changes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

TEST(RoleChanges, only_an_admins_objects_pass_to_the_admins_by_themselves) {
  EXPECT_TRUE(decide_transfer({"ann", {}, true, {}}, {"service a"}).value());
  EXPECT_TRUE(decide_transfer({"ann", trust::Role::viewer, true, {}}, {}).value());
  EXPECT_FALSE(decide_transfer({"ann", {}, false, {}}, {"service a"}).value());
  EXPECT_TRUE(decide_transfer({"ann", {}, false, true}, {"service a"}).value());
}

TEST(RoleChanges, an_operator_gets_the_admins_objects_only_on_request) {
  const trust::Role role = trust::Role::operator_;
  EXPECT_THAT(decide_transfer({"ann", role, true, {}}, {"service a"}).error().message,
              testing::HasSubstr("service a"));
  EXPECT_FALSE(decide_transfer({"ann", role, true, false}, {"service a"}).value());
  EXPECT_FALSE(decide_transfer({"ann", role, true, {}}, {}).value());
  EXPECT_FALSE(decide_transfer({"ann", role, false, true}, {}).has_value());
}

}  // namespace
}  // namespace dockherd::agent
