// Configuration files in a directory of the test's own.
#pragma once

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <string>

namespace dockherd::config {

class WrittenFiles : public testing::Test {
 public:
  ~WrittenFiles() override { std::filesystem::remove_all(directory_); }

 protected:
  WrittenFiles() {
    std::string pattern = (std::filesystem::temp_directory_path() / "resolve-XXXXXX").string();
    directory_ = ::mkdtemp(pattern.data());
  }

  std::string write(const std::string& file, const std::string& text) {
    std::filesystem::create_directories((directory_ / file).parent_path());
    std::ofstream(directory_ / file) << text;
    return (directory_ / file).string();
  }

  std::filesystem::path directory_;
};

}  // namespace dockherd::config
