// The database of a simulated agent. A write takes time to reach the disk, and a power cut in that
// time loses it.
#pragma once

#include <functional>
#include <utility>

#include "agent/store/database.hpp"

namespace dockherd::sim {

/// Outlives the agents of its host.
struct SimStateDirectory {
  std::map<std::string, std::string> entries;  ///< A copy of this is a snapshot.
  bool exists = true;                          ///< If not, agents keep their values in labels.
  std::map<std::string, std::string> conflicts;
  bool is_downgrading = false;
  bool is_full = false;
  int writes = 0;
  std::function<void(const std::string& name, const std::string& text)> on_write;
};

class SimDatabase final : public agent::Database {
 public:
  SimDatabase(Clock& clock, SimStateDirectory& directory)
      : clock_(clock), directory_(directory), is_downgrading_(directory.is_downgrading) {}

  asio::awaitable<Result<std::vector<agent::LocalEntry>>> list(std::string prefix) override {
    std::vector<agent::LocalEntry> found;
    for (const auto& [name, text] : directory_.entries) {
      if (name.starts_with(prefix)) found.push_back({name, text});
    }
    co_return found;
  }

  asio::awaitable<Result<void>> write(agent::LocalChanges changes) override {
    if (directory_.is_full) co_return Error(errc::internal, "database or disk is full");
    ++directory_.writes;
    for (auto& [name, text] : changes) unsynced_[name] = std::move(text);
    // As slow as a rotating disk, so that faults hit many writes.
    co_await clock_.sleep_for(std::chrono::milliseconds(2 + directory_.writes * 7 % 40));
    sync();
    co_return Result<void>();
  }

  void flush_file_system() override { sync(); }
  bool is_downgrading() const override { return is_downgrading_; }
  asio::awaitable<Result<void>> retire() override {
    directory_.entries.clear();
    directory_.exists = false;
    co_return Result<void>();
  }
  std::vector<std::string> damaged_files() const override { return {}; }
  asio::awaitable<Result<void>> write_conflict(std::string name, std::string text) override {
    co_await clock_.sleep_for(std::chrono::milliseconds(20));
    if (directory_.is_full) co_return Error(errc::internal, "No space left on device");
    directory_.conflicts[name] = std::move(text);
    co_return Result<void>();
  }
  std::vector<std::string> conflict_files() const override {
    std::vector<std::string> names;
    names.reserve(directory_.conflicts.size());
    for (const auto& [name, text] : directory_.conflicts) names.push_back(name);
    return names;
  }

  void lose_power() { unsynced_.clear(); }
  void sync() {
    for (const auto& [name, text] : std::exchange(unsynced_, {})) {
      directory_.entries.erase(name);
      if (!text) continue;
      directory_.entries[name] = *text;
      if (directory_.on_write) directory_.on_write(name, *text);
    }
  }

 private:
  Clock& clock_;
  SimStateDirectory& directory_;
  bool is_downgrading_;
  agent::LocalChanges unsynced_;
};

}  // namespace dockherd::sim
