// A history's database in a temporary folder.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include "agent/history/history_database.hpp"

namespace dockherd::agent {

class HistoryFile : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(folder);
    ASSERT_TRUE(open_history(file, path));
  }
  void TearDown() override {
    file.close();
    std::filesystem::remove_all(folder);
  }

  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("history-" + std::to_string(::getpid()));
  const std::filesystem::path path = folder / "history.db";
  SqliteConnection file;
};

}  // namespace dockherd::agent
