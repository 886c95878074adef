// A container is asked for at one host before the news of it has come there from another.
#include <gtest/gtest.h>

#include "tests/unit/agent/small_herd.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;

class Newcomers : public testing::Test {
 protected:
  /// Docker's API asks for it at host 1; nothing until `at_most` is over.
  std::optional<Result<engine_api::FoundContainer>> find(const std::string& reference,
                                                         Duration at_most = 10s) {
    const auto found = std::make_shared<std::optional<Result<engine_api::FoundContainer>>>();
    sim::SimProcess& process = herd.host(1).process();
    asio::co_spawn(process.executor(), look(process.node(), reference, found),
                   [](const std::exception_ptr& failure) { EXPECT_FALSE(failure); });
    herd.time().touch(process.context());
    herd.run_until([&] { return found->has_value(); }, at_most);
    return *found;
  }

  SmallHerd herd{2};

 private:
  static asio::awaitable<void> look(
      Node& node, std::string reference,
      std::shared_ptr<std::optional<Result<engine_api::FoundContainer>>> found) {
    found->emplace(co_await node.docker_herd().find(std::move(reference)));
  }
};

TEST_F(Newcomers, are_found_by_their_whole_id_at_once) {
  const auto found = find(herd.run(2, "one"));
  ASSERT_TRUE(found && *found);
  EXPECT_EQ((*found)->node.view.name, "host2");

  const ActionAnswer inspected =
      herd.ask(1, {{"action", "inspect-container"}, {"id", herd.run(2, "two")}});
  EXPECT_EQ(inspected.status, 200) << inspected.body;

  const json both{herd.run(2, "three"), herd.run(2, "four")};
  const ActionAnswer stopped = herd.ask(1, {{"action", "stop-container"}, {"ids", both}});
  EXPECT_EQ(stopped.status, 200) << stopped.body;
}

TEST_F(Newcomers, are_none_that_were_removed) {
  const std::string id = herd.run(2, "gone");
  herd.time().run_for(1s);
  EXPECT_EQ(herd.ask(2, {{"action", "delete-container"}, {"id", id}, {"force", true}}).status, 200);
  herd.time().run_for(1s);
  const auto found = find(id, 1ms);
  ASSERT_TRUE(found);
  EXPECT_FALSE(*found);
}

TEST_F(Newcomers, are_not_waited_for_by_name_nor_for_long) {
  const auto by_name = find("nobody", 1ms);
  ASSERT_TRUE(by_name);
  EXPECT_FALSE(*by_name);

  const auto by_id = find(std::string(64, 'a'), 1s);
  ASSERT_TRUE(by_id);
  ASSERT_FALSE(*by_id);
  EXPECT_EQ(by_id->error().docker_status, 404);

  const std::vector<std::string> many(10'000, std::string(64, 'b'));
  const TimePoint begun = herd.time().now();
  EXPECT_EQ(herd.ask(1, {{"action", "inspect-container"}, {"ids", many}}).status, 404);
  EXPECT_LT(herd.time().now() - begun, 2s);
}

}  // namespace
}  // namespace dockherd::agent
