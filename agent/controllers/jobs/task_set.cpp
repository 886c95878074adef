#include "agent/controllers/jobs/task_set.hpp"

#include "base/split.hpp"

namespace dockherd::agent {

std::optional<TaskSet> TaskSet::of(std::string_view text) {
  TaskSet tasks;
  std::int64_t named = 0;
  for (const std::string_view part : split_at(text, ", ")) {
    const auto [range, every] = halves_of(part, ':', "1");
    const auto [from, to] = halves_of(range, '-', range);
    const std::int64_t first = digits_of(from), last = digits_of(to), step = digits_of(every);
    if (first < 0 || last < first || last > highest_task || step < 1) return std::nullopt;
    named += (last - first) / step + 1;
    if (named > most_tasks) return std::nullopt;
    if (step == 1) tasks.add(first, last);
    for (std::int64_t each = first; step > 1 && each <= last; each += step) tasks.add(each, each);
  }
  return tasks;
}

void TaskSet::add(std::int64_t first, std::int64_t last) {
  auto after = ranges_.upper_bound(last + 1);
  while (after != ranges_.begin() && std::prev(after)->second + 1 >= first) {
    const auto [from, to] = *std::prev(after);
    first = std::min(first, from);
    last = std::max(last, to);
    size_ -= to - from + 1;
    ranges_.erase(from);
  }
  ranges_[first] = last;
  size_ += last - first + 1;
}

void TaskSet::add(const TaskSet& more) {
  for (const auto& [first, last] : more.ranges_) add(first, last);
}

std::int64_t TaskSet::take_lowest() {
  const auto [first, last] = *ranges_.begin();
  ranges_.erase(first);
  if (first < last) ranges_[first + 1] = last;
  --size_;
  return first;
}

std::string TaskSet::text() const {
  std::string all;
  for (const auto& [first, last] : ranges_) {
    all.append(all.empty() ? "" : ",").append(std::to_string(first));
    if (last > first) all.append("-").append(std::to_string(last));
  }
  return all;
}

void to_json(json& value, const TaskSet& tasks) {
  value = tasks.text();
}

void from_json(const json& value, TaskSet& tasks) {
  const auto& text = value.get_ref<const std::string&>();
  const auto read = TaskSet::of(text);
  // The library's own kind of error, which struct_from() turns into a result.
  if (!read && !text.empty())
    throw json::other_error::create(501, "not a set of tasks: " + quote_json(text), nullptr);
  tasks = read.value_or(TaskSet());
}

}  // namespace dockherd::agent
