// The client's part of `up`: reads, builds and uploads a project, and asks the herd for a release.
#pragma once

#include "cli/containers/project_view.hpp"
#include "cli/projects/herd_facts.hpp"
#include "cli/projects/project_calls.hpp"
#include "cli/projects/project_files.hpp"
#include "cli/projects/project_images.hpp"
#include "cli/projects/risk_options.hpp"
#include "cli/projects/volume_seed.hpp"
#include "compose/project_checks.hpp"
#include "compose/project_loader.hpp"

namespace dockherd::cli {

struct DeployOptions {
  ImageOptions images;  ///< Its is_dry_run counts for all steps.
  bool removes_orphans = false;
  bool overwrites = false;  ///< See SeedOrder.
  RiskOptions risks;
  std::set<std::string>
      services;  ///< Only these are deployed, with those that they depend on. Empty: all.
};

/// Borrows the client.
class ProjectDeploy {
 public:
  ProjectDeploy(HerdClient& herd, compose::ProjectFiles files, compose::Project project,
                DeployOptions options)
      : herd_(herd),
        files_(std::move(files)),
        project_(std::move(project)),
        options_(std::move(options)) {}

  /// Prints each change. Returns the number of the release, or 0 if none is needed. `timeout`
  /// limits the wait for an earlier release.
  Result<std::int64_t> run(std::chrono::seconds timeout);
  /// Removes the builds and local files that no release needs any more.
  void clean_up();

  ProjectName name() const { return {files_.name, names().full()}; }
  /// The full names of the services that were asked for; empty: all.
  std::set<std::string> chosen_services() const;
  /// "web: port 8080/tcp on every host", for each published port; and the same for HTTP routes.
  std::vector<std::string> ports();

 private:
  compose::ProjectNames names() const { return compose::names_of_project(project_.model, facts_); }
  Result<void> read_herd();
  Result<void> translate();
  Result<void> check_herd();
  Result<model::ReleasePlan> send(bool is_dry_run, std::chrono::seconds timeout = {});
  Result<model::ReleasePlan> prepare();
  Result<void> upload(const model::ReleasePlan& plan, std::chrono::seconds timeout);
  Result<void> provide_networks();
  Result<std::vector<SeedOrder>> seeds_for(const model::ServiceSpec& spec);
  Result<void> seed(const SeedOrder& order);
  void tell(const std::string& subject, const char* verb, const std::string& details = "");

  HerdClient& herd_;
  compose::ProjectFiles files_;
  compose::Project project_;
  DeployOptions options_;
  compose::ProjectFacts facts_;
  KnownObjects known_;
  std::optional<ProjectServices> unchanged_;  // Its services, until a release changes them.
  std::set<std::string> present_;             // The services that the project has now.
  const std::set<std::string> chosen_ =
      compose::with_dependencies(project_.model, options_.services);
  ProjectImages images_{herd_, project_.model, files_.variables, options_.images, facts_, known_};
  StoredProjectFiles stored_{herd_};
  compose::ProjectSpecs specs_;
  std::set<std::string> unseen_volumes_;  // Those that it has had, and only absent hosts may have.
  bool has_told_ = false, accepts_risks_ = false;
};

}  // namespace dockherd::cli
