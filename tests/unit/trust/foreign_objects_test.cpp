#include "trust/foreign_objects.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dockherd::trust {
namespace {

TEST(ForeignObjects, an_operators_object_needs_a_label_with_their_name) {
  const UserBook users = UserBook::of(
      {{"ann", {Role::operator_, {}, {{}, {}, {}, 1}, {}}}, {"root", {Role::admin, {}, {}, {}}}});
  const OwnedObject image = image_object(users, "docker.io/ann/tool:1");
  EXPECT_FALSE(check_use(users, {{trust_label, "anna"}}, image));
  EXPECT_TRUE(check_use(users, {{trust_label, "bob, ann"}}, image));
  EXPECT_TRUE(check_use(users, {}, image_object(users, "example.org/ann/tool")));
  EXPECT_TRUE(check_use(users, {}, {"volume", "rows", "root"}));
  EXPECT_FALSE(check_overwrite(users, {}, {}, image));
  EXPECT_TRUE(check_overwrite(users, {}, {{"dockherd.owner", "ann"}}, image));
  EXPECT_TRUE(check_overwrite(users, {"ann", Role::operator_}, {}, image));
}

}  // namespace
}  // namespace dockherd::trust
