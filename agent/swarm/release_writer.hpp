// Checks and writes the services and files of a release.
#pragma once

#include "agent/controllers/projects/project_book.hpp"
#include "agent/controllers/projects/release_port.hpp"
#include "agent/swarm/secret_calls.hpp"
#include "agent/swarm/service_writer.hpp"

namespace dockherd::agent {

class ReleaseWriter final : public ReleasePort {
 public:
  ReleaseWriter(Herd& herd, Store& store, ProjectBook& projects, ServiceBook& book,
                RevisionBuilder& builder, ServiceWriter& services, SecretCalls& secrets,
                const trust::HerdKeys& keys)
      : herd_(herd),
        store_(store),
        projects_(projects),
        book_(book),
        builder_(builder),
        services_(services),
        secrets_(secrets),
        keys_(keys) {}

  /// Refuses what write_services() would refuse. Returns the services as they would be.
  asio::awaitable<Result<std::vector<Service>>> check(const Project& project,
                                                      const ReleaseContents& contents,
                                                      PlannedObjects planned,
                                                      std::vector<std::string>& warnings);

  asio::awaitable<Result<bool>> write_services(const Project& project,
                                               ReleaseContents contents) override;
  asio::awaitable<Result<void>> complete(const Project& project,
                                         const ReleaseContents& contents) override;

 private:
  struct PreparedService {
    Service base;                        // As it is now, or a new one.
    std::string replaced_id;             // That of the present service, if there is one.
    std::optional<BuiltRevision> built;  // Nothing: it does not change.
  };

  Result<void> check_belongs(const Project& project, const std::string& key,
                             const std::string& owner, const std::string& stack) const;
  Result<void> check_file(const Project& project, const model::ReleaseFile& file,
                          std::size_t also_new = 0) const;
  Result<void> check_still_in_progress(const Project& project) const;
  asio::awaitable<Result<PreparedService>> prepare(const Project& project,
                                                   const ReleaseContents& contents,
                                                   const model::ServiceSpec& spec,
                                                   const PlannedObjects& planned);
  asio::awaitable<Result<void>> write_service(const Project& project,
                                              const ReleaseContents& contents,
                                              const model::ReleaseService& wanted,
                                              const PlannedObjects& planned);
  asio::awaitable<Result<void>> write_each(const Project& project, const ReleaseContents& contents,
                                           const std::vector<std::string>& names);
  asio::awaitable<Result<void>> publish_files(const Project& project,
                                              const ReleaseContents& contents);
  asio::awaitable<Result<void>> remove_service(const Project& project, std::string name);
  asio::awaitable<Result<std::int64_t>> write_file(const Project& project,
                                                   const model::ReleaseFile& file,
                                                   std::int64_t version, bool publishes);

  Herd& herd_;
  Store& store_;
  ProjectBook& projects_;
  ServiceBook& book_;
  RevisionBuilder& builder_;
  ServiceWriter& services_;
  SecretCalls& secrets_;
  const trust::HerdKeys& keys_;
};

}  // namespace dockherd::agent
