#include "agent/store/sqlite_database.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <fstream>
#include <sstream>

namespace dockherd::agent {
namespace {

class SqliteDatabaseTest : public testing::Test {
 protected:
  using Texts = std::map<std::string, std::string>;

  void TearDown() override {
    database.reset();
    std::filesystem::remove_all(folder);
  }

  Result<std::unique_ptr<SqliteDatabase>> open(const HerdIdentity& herd = {"herd", {"k1"}}) {
    return SqliteDatabase::open(io.get_executor(), StateDirectory(folder), herd,
                                get_logger("test"));
  }
  void reopen() {
    database.reset();
    database = open().value();
  }

  template <typename Value>
  Value run(asio::awaitable<Value> call) {
    auto outcome = asio::co_spawn(io, std::move(call), asio::use_future);
    io.restart();
    io.run();
    return outcome.get();
  }
  Texts listed() {
    Texts texts;
    for (const auto entries = run(database->list("dockherd-")); const auto& each : entries.value())
      texts[each.name] = each.text;
    return texts;
  }
  void fill_and_close() {
    reopen();
    ASSERT_TRUE(
        run(database->write({{"dockherd-card-a", "first"}, {"dockherd-card-b", "second"}})));
    database.reset();
  }
  void overwrite(const std::string& text) {
    std::filesystem::remove(folder / "state.db-wal");
    std::ostringstream read;
    read << std::ifstream(folder / "state.db").rdbuf();
    std::string bytes = read.str();
    std::ofstream(folder / "state.db") << bytes.replace(bytes.find(text), 1, "?");
  }

  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("dockherd-state-" + std::to_string(::getpid()));
  asio::io_context io;
  std::unique_ptr<SqliteDatabase> database;
};

TEST_F(SqliteDatabaseTest, keeps_concurrent_writes_in_their_order_and_from_other_users) {
  fill_and_close();
  reopen();
  for (int number = 1; number <= 100; ++number)
    asio::co_spawn(io, database->write({{"dockherd-card-a", "'" + std::to_string(number)}}),
                   [](const std::exception_ptr&, const Result<void>& done) { EXPECT_TRUE(done); });
  ASSERT_TRUE(run(database->write({{"dockherd-card-b", std::nullopt}})));
  reopen();
  EXPECT_EQ(listed(), (Texts{{"dockherd-card-a", "'100"}}));
  for (const auto& file : std::filesystem::directory_iterator(folder))
    EXPECT_EQ(static_cast<int>(file.status().permissions()), 0600) << file.path();
}

TEST_F(SqliteDatabaseTest, one_that_is_deleted_while_it_is_open_is_written_again) {
  fill_and_close();
  reopen();
  std::filesystem::remove_all(folder);
  ASSERT_TRUE(run(database->write({{"dockherd-card-c", "third"}})));
  reopen();
  EXPECT_THAT(listed(), testing::SizeIs(3));
}

TEST_F(SqliteDatabaseTest, is_open_in_one_agent_at_a_time) {
  reopen();
  EXPECT_EQ(open().error().code, errc::busy);
}

TEST_F(SqliteDatabaseTest, a_damaged_one_is_set_aside_and_its_intact_entries_are_kept) {
  fill_and_close();
  overwrite("first");
  reopen();
  EXPECT_EQ(listed(), (Texts{{"dockherd-card-b", "second"}}));
  database.reset();
  overwrite("SQLite format");
  reopen();
  EXPECT_EQ(listed(), Texts());
  EXPECT_THAT(database->damaged_files(), testing::SizeIs(2));
}

TEST_F(SqliteDatabaseTest, that_of_another_herd_is_refused_until_the_user_consents) {
  fill_and_close();
  EXPECT_THAT(open({"herd", {"k2"}}).error().message, testing::HasSubstr("another key"));
  EXPECT_THAT(open({"staging", {"k1"}}).error().message, testing::HasSubstr("another name"));
  EXPECT_TRUE(open({"herd", {"k1", "k2"}}));
  EXPECT_TRUE(open({"herd", {"k2"}}));
  EXPECT_FALSE(open());
  std::ofstream(folder / "same-herd").close();
  reopen();
  EXPECT_THAT(listed(), testing::SizeIs(2));
}

TEST_F(SqliteDatabaseTest, none_is_created_after_it_was_retired_for_a_downgrade) {
  fill_and_close();
  std::ofstream(folder / "downgrade").close();
  reopen();
  ASSERT_TRUE(database->is_downgrading());
  ASSERT_TRUE(run(database->retire()));
  reopen();
  EXPECT_EQ(database, nullptr);
}

}  // namespace
}  // namespace dockherd::agent
