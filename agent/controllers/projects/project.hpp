// The record of a project, with the history of its releases. Pure.
#pragma once

#include "agent/controllers/services/project_record.hpp"
#include "model/project_status.hpp"

namespace dockherd::agent {

/// All that a project has in one release. It is stored encrypted, in a record of its own.
struct ReleaseContents {
  std::vector<model::ReleaseService> services;        ///< Each after those that it depends on.
  std::map<std::string, model::ReleaseFile> files;    ///< By key. Their data is stored separately.
  std::map<std::string, std::int64_t> file_versions;  ///< By key.
  std::map<std::string, json> networks;               ///< See TaskRevision::network_definitions.
  /// The rest says how to get there from the state before. Each is a set of services' names.
  std::set<std::string> removed;
  std::set<std::string> skipped;  ///< They run to completion, and must not run again.
  std::set<std::string> retried;  ///< They get new tasks, even if nothing has changed.
  bool watches_all = false;       ///< Otherwise only the services that change can fail the release.

  /// Null if it has no such service.
  const model::ReleaseService* find(const std::string& name) const;
};
DOCKHERD_JSON_STRUCT(ReleaseContents, services, files, file_versions, removed, skipped, retried,
                     watches_all, networks)

struct StoredRelease {
  model::ReleaseStatus status;
  std::int64_t step = 0;  ///< See ReleaseMark. Going back uses the next one.
  std::string contents;   ///< The key of its ReleaseContents.
  std::string fallback;   ///< The key of the contents to go back to if it fails; may be empty.
  std::string directory;  ///< See ReleaseRequest.
  std::set<std::string> completed;        ///< Its services that have run to completion.
  std::set<std::string> records, images;  ///< What must be kept for it.

  bool is_going_back() const { return status.state == model::ReleaseState::rolling_back; }
  std::int64_t current_step() const { return is_going_back() ? step + 1 : step; }
  /// Begins to go back if that is wanted and possible. Otherwise the release has failed.
  void fail(const std::vector<model::ReleaseFailure>& failures, bool goes_back);
};
DOCKHERD_JSON_STRUCT(StoredRelease, status, step, contents, fallback, directory, completed, records,
                     images)

struct Project {
  std::string name, owner;
  std::vector<StoredRelease> releases;  ///< The oldest first.

  std::int64_t last_number() const { return releases.empty() ? 0 : releases.back().status.number; }
  /// Each of these five is null if there is no such release.
  const StoredRelease* find(std::int64_t number) const;
  const StoredRelease* in_progress() const;
  /// The last one that has succeeded.
  const StoredRelease* current() const;
  /// Where `rollback` goes by default. Repeating it goes further back.
  const StoredRelease* previous() const;
  const StoredRelease* last_good_before(std::int64_t number) const;
  /// Whether the last release has failed and was not rolled back.
  bool is_broken() const;
  /// Gives it the next number, and drops old releases.
  void add(StoredRelease release);
};
DOCKHERD_JSON_STRUCT(Project, name, owner, releases)

}  // namespace dockherd::agent
