// Decides what a release contains, what it changes, and what it falls back to. Pure.
#pragma once

#include "agent/controllers/projects/observed_project.hpp"

namespace dockherd::agent {

/// The project as it runs now.
ReleaseContents snapshot_of(const ObservedProject& observed);

/// What the request lists, and the services and files that stay beside it. `now` is in milliseconds
/// since 1970, and becomes the version of changed files.
ReleaseContents contents_for_request(const model::ReleaseRequest& request,
                                     const ObservedProject& observed, std::int64_t now,
                                     std::vector<std::string>& warnings);

/// The way back to `earlier`, on which no migration runs. `completed`: see StoredRelease.
ReleaseContents contents_for_rollback(ReleaseContents earlier,
                                      const std::set<std::string>& completed,
                                      const ObservedProject& observed, std::int64_t now);

/// The way back to `earlier` after `failed` has been applied in part or in whole.
ReleaseContents fallback_from(const ReleaseContents& failed, ReleaseContents earlier);

/// Services that were scaled or stopped by hand since `deployed` keep their replicas in `target`.
void keep_manual_scaling(ReleaseContents& target, const ReleaseContents& deployed,
                         const ObservedServices& services);

/// What the release changes about an existing service; see changes_between().
std::set<std::string> changes_of_service(const ReleaseContents& contents,
                                         const model::ServiceSpec& spec, const Service& service);

std::vector<model::ReleaseChange> plan_release(const ReleaseContents& contents,
                                               const ObservedProject& observed);

/// The services of a `failed` release have versions of files that were never published. Reusing
/// them spares those services a restart.
void keep_unpublished_versions(ReleaseContents& contents, const ReleaseContents& failed,
                               const ObservedProject& observed);

}  // namespace dockherd::agent
