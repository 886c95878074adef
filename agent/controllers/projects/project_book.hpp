// Reads and writes the records of projects and of their releases.
#pragma once

#include "agent/controllers/projects/observed_project.hpp"
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/controllers/services/task_table.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

class ProjectBook {
 public:
  using Change = std::function<Result<void>(Project& project)>;

  ProjectBook(Herd& herd, Store& store, ServiceBook& services, SwarmHosts& hosts, TaskTable& tasks,
              const trust::HerdKeys& keys)
      : herd_(herd),
        store_(store),
        services_(services),
        hosts_(hosts),
        tasks_(tasks),
        keys_(keys) {}

  /// Without a record, the project has no releases and belongs to the owner of its services, or
  /// else to the caller. Fails with not_found if the caller may not see it.
  Result<Project> find(const std::string& name, const trust::Principal& caller) const;
  ObservedServices services_of(const Project& project) const;
  ObservedProject observe(const Project& project) const;
  /// With the data of its files.
  Result<ReleaseContents> read_contents(const std::string& key) const;
  /// The images and the records that releases or services need.
  std::set<std::string> needed_images() const;
  std::set<std::string> needed_records() const;
  /// The same images by project, and by service for those without a project.
  std::map<std::string, std::set<std::string>> images_by_project() const;

  /// Whether this agent applies releases: its host is the first by name that knows them.
  bool leads() const;

  /// Returns the key of the new record, and notes in `release` what has to be kept for it.
  asio::awaitable<Result<std::string>> write_contents(const Project& project,
                                                      ReleaseContents contents,
                                                      StoredRelease& release);
  asio::awaitable<Result<void>> change(std::string name, Change change);
  /// Changes the release in progress, unless it has got beyond `step`.
  asio::awaitable<Result<void>> change_release(std::string name, std::int64_t step,
                                               std::function<void(StoredRelease&)> edit);
  asio::awaitable<Result<void>> remove_record(std::string key);

 private:
  Result<std::string> read_sealed(const std::string& key) const;
  asio::awaitable<Result<void>> write_sealed(std::string key, std::string owner, std::string data);
  std::set<std::string> records_of_releases() const;

  Herd& herd_;
  Store& store_;
  ServiceBook& services_;
  SwarmHosts& hosts_;
  TaskTable& tasks_;
  const trust::HerdKeys& keys_;
};

}  // namespace dockherd::agent
