// The numbers of an array's tasks, as ranges. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd::agent {

inline constexpr std::int64_t most_tasks = 100'000, highest_task = 9'999'999;

class TaskSet {
 public:
  /// "1-1000", "3,7,20-30", "0-100:5". Nothing for other text, and beyond the limits above.
  static std::optional<TaskSet> of(std::string_view text);

  void add(std::int64_t first, std::int64_t last);
  void add(const TaskSet& more);
  /// It must not be empty.
  std::int64_t take_lowest();

  bool empty() const { return ranges_.empty(); }
  std::int64_t size() const { return size_; }
  std::size_t ranges() const { return ranges_.size(); }
  std::string text() const;
  bool operator==(const TaskSet&) const = default;

 private:
  std::map<std::int64_t, std::int64_t> ranges_;  // First to last, with gaps between them.
  std::int64_t size_ = 0;
};

void to_json(json& value, const TaskSet& tasks);
void from_json(const json& value, TaskSet& tasks);

}  // namespace dockherd::agent
