// Makes the herd have what a Compose project says, or tells what that would change.
#pragma once

#include "cli/projects/project_files.hpp"
#include "cli/projects/project_images.hpp"
#include "cli/projects/volume_seed.hpp"
#include "compose/project_loader.hpp"

namespace dockherd::cli {

struct DeployOptions {
  ImageOptions images;  ///< Its is_dry_run counts for all steps.
  bool removes_orphans = false;
  bool overwrites = false;  ///< See SeedOrder.
};

/// Borrows the client. Each step leaves the herd so that a repeat goes on from there.
class ProjectDeploy {
 public:
  ProjectDeploy(HerdClient& herd, compose::ProjectFiles files, compose::Project project,
                DeployOptions options)
      : herd_(herd),
        files_(std::move(files)),
        project_(std::move(project)),
        options_(std::move(options)) {}

  /// Refuses what it can before it changes anything. Prints each change.
  Result<void> run();
  /// When the services have settled: removes the builds and local files of earlier versions.
  void clean_up();

  std::string full_name() const { return compose::names_of_project(project_.model, facts_).full(); }
  /// The names of the services that it has created or updated.
  const std::set<std::string>& changed() const { return changed_; }
  /// "web: port 8080/tcp on every host", for each published port; and the same for HTTP routes.
  std::vector<std::string> ports();

 private:
  Result<void> read_herd();
  Result<void> check_herd();
  Result<void> provide_networks();
  Result<void> provide_files();
  Result<void> provide_service(const json& spec);
  Result<std::vector<SeedOrder>> seeds_for(const json& spec);
  Result<void> seed(const SeedOrder& order);
  Result<void> write_service(const json& spec, bool exists, bool is_forced);
  Result<std::string> host_of_task(const std::string& service);
  Result<void> remove_orphans();
  const ProjectService* present(const std::string& name) const;
  void tell(const std::string& subject, const char* verb, const std::string& details = "");

  HerdClient& herd_;
  compose::ProjectFiles files_;
  compose::Project project_;
  DeployOptions options_;
  compose::ProjectFacts facts_;
  ProjectImages images_{herd_, project_.model, files_.variables, options_.images, facts_};
  std::optional<StoredProjectFiles> stored_;
  compose::ProjectSpecs specs_;
  ProjectServices present_;
  std::set<std::string> changed_, updated_files_;
  std::vector<std::string> away_;         // Hosts that do not answer.
  std::set<std::string> unseen_volumes_;  // Those that it has had, and only these hosts may have.
  bool has_told_ = false;
};

}  // namespace dockherd::cli
