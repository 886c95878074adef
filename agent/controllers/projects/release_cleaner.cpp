#include "agent/controllers/projects/release_cleaner.hpp"

#include "agent/controllers/services/secret.hpp"
#include "agent/store/split_guard.hpp"
#include "base/project_labels.hpp"

namespace dockherd::agent {

namespace {

/// A release's records are written before its project lists them. That takes far less time.
constexpr std::chrono::minutes record_cleanup_interval{2};

}  // namespace

ReleaseCleaner::ReleaseCleaner(Herd& herd, Store& store, ControlLoop& loop, ProjectBook& book)
    : herd_(herd), store_(store), book_(book) {
  loop.add_for_host("old releases", record_cleanup_interval, [this, &loop] {
    if (book_.leads() && knows_all_records())
      return loop.begin("old releases", remove_unused_records());
    unused_before_.clear();
  });
}

bool ReleaseCleaner::knows_all_records() const {
  std::vector<std::string> lost;
  return is_on_larger_side(herd_, store_, lost);
}

/// They include projects of which nothing is left, as after `docker stack rm`.
std::set<std::string> ReleaseCleaner::unused_records() const {
  std::set<std::string> needed = book_.needed_records(), unused;
  for (const Store::Version& record : store_.all()) {
    needed.insert(projects_prefix + text_at(record->body, {"spec", "Labels", stack_label}));
    if (!member_at(record->body, {"labels"}).contains(model::seeded_volume_label))
      needed.insert(projects_prefix + text_at(record->body, {"labels", stack_label}));
  }
  for (const std::string& prefix : {projects_prefix, releases_prefix, file_versions_prefix}) {
    for (const Store::Version& record : store_.all(prefix)) {
      if (!needed.contains(record->key)) unused.insert(record->key);
    }
  }
  return unused;
}

asio::awaitable<Result<void>> ReleaseCleaner::remove_unused_records() {
  const std::set<std::string> unused = unused_records(),
                              before = std::exchange(unused_before_, unused);
  const ProjectBook::Change drop_history = [](Project& project) {
    if (project.in_progress() == nullptr) project.releases.clear();
    return Result<void>();
  };
  for (const std::string& key : unused) {
    if (!before.contains(key)) continue;
    if (key.starts_with(projects_prefix)) {
      co_await book_.change(key.substr(projects_prefix.size()), drop_history);
    } else {
      co_await book_.remove_record(key);
    }
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
