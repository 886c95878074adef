#include "base/shared_calls.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "base/task_group.hpp"

namespace dockherd {
namespace {

class SharedCallsTest : public testing::Test {
 protected:
  /// Answers with the number of the call, once `answer` has come.
  asio::awaitable<Result<int>> call() {
    const int number = ++calls;
    co_await SharedEnd::wait(answer);
    co_return number;
  }

  asio::awaitable<void> ask(std::string key) {
    const auto number = co_await shared.run(key, call());
    answers.push_back(key + (number ? std::to_string(*number) : " failed"));
  }

  asio::io_context context{1};
  std::shared_ptr<SharedEnd> answer = std::make_shared<SharedEnd>(context.get_executor());
  SharedCalls<int> shared;
  int calls = 0;
  std::vector<std::string> answers;
  TaskGroup group{context.get_executor(), null_logger()};
};

TEST_F(SharedCallsTest, only_a_call_that_has_not_begun_is_shared) {
  for (const char* key : {"a", "a", "b", "a"}) group.spawn("ask", ask(key));
  context.poll();
  group.spawn("ask late", ask("a"));
  context.poll();
  answer->come();
  context.run();
  EXPECT_THAT(answers, testing::UnorderedElementsAre("a1", "a1", "a1", "b2", "a3"));
}

}  // namespace
}  // namespace dockherd
