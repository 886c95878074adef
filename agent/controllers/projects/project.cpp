#include "agent/controllers/projects/project.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

/// They count separately, so that a series of failures does not push out the good releases.
constexpr std::ptrdiff_t max_good_releases = 10, max_failed_releases = 5;
constexpr std::size_t max_release_failures = 5;

bool has_succeeded(const StoredRelease& release) {
  return release.status.state == model::ReleaseState::succeeded;
}

}  // namespace

const model::ReleaseService* ReleaseContents::find(const std::string& name) const {
  const auto found = std::ranges::find(services, name, &model::ReleaseService::name);
  return found == services.end() ? nullptr : &*found;
}

void StoredRelease::fail(const std::vector<model::ReleaseFailure>& failures, bool goes_back) {
  for (std::size_t i = 0; i < std::min(failures.size(), max_release_failures); ++i) {
    status.failures.push_back(failures[i]);
    if (is_going_back()) status.failures.back().message.insert(0, "during the rollback, ");
  }
  status.state = goes_back && !fallback.empty() && !is_going_back()
                     ? model::ReleaseState::rolling_back
                     : model::ReleaseState::failed;
  status.has_gone_back |= is_going_back();
  status.is_written = false;
}

const StoredRelease* Project::find(std::int64_t number) const {
  for (const StoredRelease& release : releases) {
    if (release.status.number == number) return &release;
  }
  return nullptr;
}

const StoredRelease* Project::in_progress() const {
  return !releases.empty() && releases.back().status.is_in_progress() ? &releases.back() : nullptr;
}

const StoredRelease* Project::current() const {
  return last_good_before(last_number() + 1);
}

const StoredRelease* Project::previous() const {
  const StoredRelease* const good = current();
  if (good == nullptr || is_broken()) return good;
  std::int64_t original = good->status.number;
  for (const StoredRelease* each = good; each != nullptr && each->status.restores != 0;
       each = find(original))
    original = each->status.restores;
  return last_good_before(original);
}

bool Project::is_broken() const {
  return !releases.empty() && releases.back().status.state == model::ReleaseState::failed;
}

void Project::add(StoredRelease release) {
  release.status.number = last_number() + 1;
  for (const bool is_good : {true, false}) {
    const std::ptrdiff_t limit = is_good ? max_good_releases : max_failed_releases;
    while (std::ranges::count(releases, is_good, has_succeeded) > limit)
      releases.erase(std::ranges::find(releases, is_good, has_succeeded));
  }
  releases.push_back(std::move(release));
}

const StoredRelease* Project::last_good_before(std::int64_t number) const {
  const StoredRelease* found = nullptr;
  for (const StoredRelease& release : releases) {
    if (has_succeeded(release) && release.status.number < number) found = &release;
  }
  return found;
}

}  // namespace dockherd::agent
