// Plans and validates a release, and adds it to its project. The project_controller does the rest.
#pragma once

#include "agent/controllers/services/service_controller.hpp"
#include "agent/swarm/release_writer.hpp"

namespace dockherd::agent {

class ReleaseStarter {
 public:
  ReleaseStarter(Herd& herd, Store& store, const Daemons& daemons, ProjectBook& projects,
                 ServiceBook& services, ServiceController& scheduler, ReleaseWriter& writer)
      : herd_(herd),
        store_(store),
        daemons_(daemons),
        projects_(projects),
        services_(services),
        scheduler_(scheduler),
        writer_(writer) {}

  /// Checks the name of a project that has no releases yet, and how many projects the caller has.
  Result<void> check_new_project(const Project& project, const trust::Principal& caller) const;
  asio::awaitable<Result<model::ReleasePlan>> deploy(Project project, trust::Principal caller,
                                                     model::ReleaseRequest request);

  asio::awaitable<Result<model::ReleasePlan>> roll_back(Project project, trust::Principal caller,
                                                        model::RollbackRequest request);

 private:
  struct Draft {
    Project project;
    ObservedProject observed;
    ReleaseContents contents;
    StoredRelease release;
    model::ReleasePlan plan;
  };

  std::vector<std::string> risks_of_draft(const Draft& draft) const;
  Result<void> assess(Draft& draft, bool needs_confirmation) const;
  Result<const StoredRelease*> plan_rollback(Draft& draft, std::int64_t number) const;
  bool runs_unrecorded_state(const Draft& draft) const;
  asio::awaitable<Result<void>> check_images(const ReleaseContents& contents);
  asio::awaitable<Result<void>> record_present_state(Draft& draft);
  asio::awaitable<Result<model::ReleasePlan>> start(Draft draft);
  asio::awaitable<Result<model::ReleasePlan>> cancel(const Project& project, std::string user);

  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  ProjectBook& projects_;
  ServiceBook& services_;
  ServiceController& scheduler_;
  ReleaseWriter& writer_;
};

/// The release that stands for services which were deployed without one. Pure.
model::ReleaseStatus adopted_release(const ObservedServices& services);

}  // namespace dockherd::agent
