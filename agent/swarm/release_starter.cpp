#include "agent/swarm/release_starter.hpp"

#include <fmt/format.h>

#include "agent/controllers/projects/project_access.hpp"
#include "agent/controllers/projects/release_checks.hpp"
#include "agent/controllers/projects/release_event.hpp"
#include "agent/controllers/projects/release_plan.hpp"
#include "agent/controllers/services/pinned_images.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service_networks.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/store/split_guard.hpp"
#include "base/limits.hpp"
#include "base/words.hpp"
#include "compose/translation/project_names.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_listed_changes = 30, max_projects_of_an_operator = 200,
                      max_project_name_bytes = 255;

Error release_in_progress(const Project& project) {
  const StoredRelease* const release = project.in_progress();
  if (release == nullptr)
    return swarm_refusal(model::release_in_progress_status, "the project has just been changed");
  const model::ReleaseStatus& status = release->status;
  return swarm_refusal(model::release_in_progress_status,
                       fmt::format("release {}{} is in progress", status.number,
                                   status.user.empty() ? "" : " by " + status.user));
}

Result<void> check_token(const trust::Principal& caller, const ReleaseContents& contents,
                         const ObservedProject& observed) {
  if (caller.project.empty()) return {};
  return check_gains_no_access(caller.project, contents, snapshot_of(observed));
}

/// It starts from the clock, so that it also grows across `down` and `up`.
std::int64_t next_release_step(const Project& project, const ObservedServices& services,
                               std::int64_t now) {
  std::int64_t step = now;
  for (const StoredRelease& release : project.releases) step = std::max(step, release.step + 2);
  for (const auto& [name, service] : services)
    step = std::max(step, service.record->release.step + 2);
  return step;
}

}  // namespace

model::ReleaseStatus adopted_release(const ObservedServices& services) {
  model::ReleaseStatus status;
  status.number = 1;
  status.was_adopted = true;
  status.state = model::ReleaseState::succeeded;
  for (const auto& [name, service] : services) {
    status.created = std::max(status.created, service.record->updated);
    if (service.status.state == model::ServiceState::failed)
      status.state = model::ReleaseState::failed;
  }
  return status;
}

Result<void> ReleaseStarter::check_new_project(const Project& project,
                                               const trust::Principal& caller) const {
  if (!project.releases.empty()) return {};
  if (!is_alphanumeric(project.name, "_-") || project.name.size() > max_project_name_bytes)
    return Error(errc::bad_request,
                 R"(a project's name must be up to 255 letters, digits, "-" and "_")");
  if (caller.is_admin()) return {};
  if (const std::string suffix = compose::full_project_name("", caller.name);
      !project.name.ends_with(suffix))
    return Error(errc::not_found, "there is no project " + quote_json(project.name) +
                                      ": the names of your projects end with " + suffix);
  std::size_t own = 0;
  for (const Store::Version& record : store_.all(projects_prefix))
    own += may_see(caller, *record) ? 1u : 0u;
  if (own < max_projects_of_an_operator) return {};
  return swarm_refusal(
      403, "you have " + std::to_string(own) + " projects, as many as an operator may have");
}

std::vector<std::string> ReleaseStarter::risks_of_draft(const Draft& draft) const {
  ReleaseSurroundings surroundings;
  surroundings.directory = draft.release.directory;
  surroundings.is_rollback = draft.plan.restores != 0;
  for (const StoredRelease& release : draft.project.releases) {
    if (!release.directory.empty() && release.status.state != model::ReleaseState::rolled_back)
      surroundings.previous_directory = release.directory;
  }
  for (const auto& [name, entry] : services_.all()) {
    // Different owners never share a route.
    if (entry.service->is_removed || draft.observed.services.contains(name) ||
        !is_same_owner(herd_, entry.service->owner, draft.project.owner))
      continue;
    for (const std::string& route : routes_of_spec(entry.service->spec))
      surroundings.routes[route] = name;
    if (publishes_web_port(entry.service->spec)) surroundings.web_port_holder = name;
  }
  return risks_of(draft.contents, draft.observed.services, surroundings);
}

/// Notes the risks in the plan. A strict herd refuses them if they still need confirmation.
Result<void> ReleaseStarter::assess(Draft& draft, bool needs_confirmation) const {
  draft.plan.risks = risks_of_draft(draft);
  draft.plan.is_strict = herd_.settings.has_strict_deploys;
  if (!draft.plan.is_strict || draft.plan.risks.empty() || !needs_confirmation) return {};
  return model::unconfirmed_risks(draft.plan.risks);
}

/// True after a deploy by an earlier client, or a `docker service update` other than a scale.
bool ReleaseStarter::runs_unrecorded_state(const Draft& draft) const {
  if (draft.observed.services.empty() || draft.project.is_broken()) return false;
  const StoredRelease* const current = draft.project.current();
  if (current == nullptr) return true;
  const auto deployed = projects_.read_contents(current->contents);
  if (!deployed) return true;
  ReleaseContents expected = contents_for_rollback(*deployed, {}, draft.observed, 0);
  expected.retried.clear();
  keep_manual_scaling(expected, *deployed, draft.observed.services);
  return !plan_release(expected, draft.observed).empty();
}

/// Stores what the release goes back to if it fails, and adds it to the history if it is new there.
asio::awaitable<Result<void>> ReleaseStarter::record_present_state(Draft& draft) {
  if (draft.observed.services.empty()) co_return Result<void>();
  Project& project = draft.project;
  Result<ReleaseContents> earlier = snapshot_of(draft.observed);
  const bool was_broken = project.is_broken();
  if (runs_unrecorded_state(draft)) {
    StoredRelease adopted;
    adopted.status = adopted_release(draft.observed.services);
    const auto key = co_await projects_.write_contents(project, *earlier, adopted);
    if (!key) co_return key.error();
    adopted.contents = *key;
    project.add(std::move(adopted));
  }
  const StoredRelease* const current = project.current();
  for (StoredRelease& release : project.releases) {
    if (&release == current && !project.is_broken())
      release.completed.insert(earlier->skipped.begin(), earlier->skipped.end());
  }
  // After a failure that was not rolled back, the last good release is the better place to go.
  if (was_broken && current != nullptr) {
    if (auto good = projects_.read_contents(current->contents))
      earlier = contents_for_rollback(*std::move(good), current->completed, draft.observed,
                                      draft.release.step + 1);
  }
  if (was_broken && current == nullptr) co_return Result<void>();
  const auto key = co_await projects_.write_contents(
      project, fallback_from(draft.contents, *std::move(earlier)), draft.release);
  if (!key) co_return key.error();
  draft.release.fallback = *key;
  co_return Result<void>();
}

asio::awaitable<Result<model::ReleasePlan>> ReleaseStarter::start(Draft draft) {
  Project& project = draft.project;
  StoredRelease& release = draft.release;
  if (auto may = may_create_record(herd_, store_, projects_prefix + project.name); !may)
    co_return may.error();
  const std::int64_t last_number = project.last_number();
  draft.contents.watches_all = project.is_broken();
  if (!draft.plan.changes.empty() || project.is_broken()) {
    release.status.created = wall_milliseconds(herd_.clock);
    release.step = next_release_step(project, draft.observed.services, release.status.created);
    for (const model::ReleaseChange& change : draft.plan.changes) {
      if (release.status.changes.size() < max_listed_changes)
        release.status.changes.push_back(shortened(change.text(), 400));
    }
    if (auto recorded = co_await record_present_state(draft); !recorded) co_return recorded.error();
    const auto key = co_await projects_.write_contents(project, draft.contents, release);
    if (!key) co_return key.error();
    release.contents = *key;
    project.add(release);
    draft.plan.number = project.last_number();
  }
  // Without a new release, this only makes sure that the plan was made for the latest one.
  const ProjectBook::Change add = [&](Project& stored) -> Result<void> {
    const StoredRelease* const own = stored.find(draft.plan.number);
    if (own != nullptr && own->contents == release.contents) return {};
    if (stored.last_number() != last_number || stored.in_progress() != nullptr)
      return release_in_progress(stored);
    if (draft.plan.number != 0) stored = project;
    return {};
  };
  if (project.releases.empty()) co_return draft.plan;
  if (auto added = co_await projects_.change(project.name, add); !added) co_return added.error();
  if (draft.plan.number != 0)
    herd_.events.happened.emit(release_event(project, project.releases.back().status));
  co_return draft.plan;
}

asio::awaitable<Result<model::ReleasePlan>> ReleaseStarter::deploy(Project project,
                                                                   trust::Principal caller,
                                                                   model::ReleaseRequest request) {
  if (!is_same_owner(herd_, project.owner, caller.name))
    co_return conflict(project.name + " belongs to the operator " + project.owner +
                       ": remove it, or give the project another name with -p");
  if (project.in_progress() != nullptr && !request.dry_run) co_return release_in_progress(project);
  Draft draft;
  draft.project = std::move(project);
  draft.project.owner = draft.release.status.user = caller.name;
  draft.release.status.commit = request.commit;
  draft.release.directory = request.directory;
  draft.observed = projects_.observe(draft.project);
  draft.contents = contents_for_request(request, draft.observed, wall_milliseconds(herd_.clock),
                                        draft.plan.warnings);
  if (draft.project.is_broken()) {
    if (const auto failed = projects_.read_contents(draft.project.releases.back().contents))
      keep_unpublished_versions(draft.contents, *failed, draft.observed);
  }
  if (auto checked = check_release(draft.project.name, draft.contents); !checked)
    co_return checked.error();
  if (auto confined = check_token(caller, draft.contents, draft.observed); !confined)
    co_return confined.error();
  PlannedObjects planned;
  if (request.dry_run) {
    planned.networks = request.new_networks;
    for (const std::string& name : request.new_configs) planned.files[configs_prefix + name] = 0;
  }
  auto services =
      co_await writer_.check(draft.project, draft.contents, planned, draft.plan.warnings);
  if (!services) co_return services.error();
  for (const Service& service : *services) {
    const auto& networks = service.current().network_definitions;
    draft.contents.networks.insert(networks.begin(), networks.end());
  }
  draft.plan.changes = plan_release(draft.contents, draft.observed);
  const Result<void> assessed = assess(draft, !request.accepts_risks && !request.dry_run);
  if (request.strict && !draft.plan.risks.empty())
    co_return conflict("refused in strict mode: " + join(draft.plan.risks, "; "));
  if (!assessed) co_return assessed.error();
  if (!request.dry_run) co_return co_await start(std::move(draft));
  draft.plan.hosts = scheduler_.preview_hosts(*std::move(services));
  co_return draft.plan;
}

/// Fills in the draft's contents and changes, and returns the release that they lead back to.
Result<const StoredRelease*> ReleaseStarter::plan_rollback(Draft& draft,
                                                           std::int64_t number) const {
  const Project& project = draft.project;
  const bool was_changed_by_hand =
      runs_unrecorded_state(draft) || (draft.observed.services.empty() && !project.is_broken());
  const StoredRelease* target = number != 0           ? project.find(number)
                                : was_changed_by_hand ? project.current()
                                                      : project.previous();
  for (; target != nullptr && target->status.state == model::ReleaseState::succeeded;
       target = project.last_good_before(target->status.number)) {
    auto earlier = projects_.read_contents(target->contents);
    if (!earlier) return earlier.error();
    draft.contents = contents_for_rollback(*std::move(earlier), target->completed, draft.observed,
                                           wall_milliseconds(herd_.clock));
    const StoredRelease* const running =
        project.is_broken() ? &project.releases.back() : project.current();
    if (const auto deployed = projects_.read_contents(running == nullptr ? "" : running->contents))
      keep_manual_scaling(draft.contents, *deployed, draft.observed.services);
    draft.plan.changes = plan_release(draft.contents, draft.observed);
    // An `up` that only undid a `stop` has the same contents as the release before it.
    if (!draft.plan.changes.empty() || number != 0 || project.is_broken()) return target;
  }
  return conflict(
      fmt::format("{} has no successful release {} to go back to: see \"dockherd releases\"",
                  project.name, number == 0 ? "before the current one" : std::to_string(number)));
}

/// Without its own image, a service would run whatever the image's name means now.
asio::awaitable<Result<void>> ReleaseStarter::check_images(const ReleaseContents& contents) {
  std::set<std::string> found;
  for (const model::ReleaseService& service : contents.services) {
    const ImageReference image = image_reference_of(service.spec.task);
    const model::ServiceSettings& settings = service.spec.settings;
    // A build needs no pin, as its tag is its fingerprint.
    const bool is_build = !image.fingerprint.empty() && image.name.ends_with(image.fingerprint);
    const std::string kept_as = is_build ? image.name : image.pin;
    if (kept_as.empty() || contents.skipped.contains(service.name()) ||
        (!settings.is_global && settings.replicas == 0))
      continue;
    const std::set<std::string> names{kept_as, image.name};
    for (const std::string& name : names) {
      if (found.contains(kept_as)) break;
      engine_api::NodeCall call("GET", "/images/" + docker_client::url_encode(name) + "/json");
      const auto answers = co_await engine_api::call_all(
          daemons_.api(), std::move(call), herd_.clock.now() + limits::docker_inspect_timeout);
      for (const engine_api::HostAnswer& answer : answers) {
        if (answer.status == 200 && image.matches(json_or_null(answer.body))) found.insert(kept_as);
      }
    }
    if (!found.contains(kept_as))
      co_return conflict(service.spec.key + ": no host has the image that " + image.name +
                         " was in that release");
  }
  co_return Result<void>();
}

asio::awaitable<Result<model::ReleasePlan>> ReleaseStarter::cancel(const Project& project,
                                                                   std::string user) {
  const StoredRelease& release = project.releases.back();
  const std::function end = [&user](StoredRelease& stored) {
    if (!stored.is_going_back())
      stored.fail({model::ReleaseFailure{"it was canceled" + (user.empty() ? "" : " by " + user)}},
                  true);
  };
  if (auto ended = co_await projects_.change_release(project.name, release.current_step(), end);
      !ended)
    co_return ended.error();
  model::ReleasePlan plan;
  plan.number = release.status.number;
  plan.cancels = true;
  co_return plan;
}

asio::awaitable<Result<model::ReleasePlan>> ReleaseStarter::roll_back(
    Project project, trust::Principal caller, model::RollbackRequest request) {
  if (project.in_progress() != nullptr) {
    if (request.release != 0) co_return release_in_progress(project);
    if (request.dry_run) co_return model::ReleasePlan();
    co_return co_await cancel(project, caller.name);
  }
  Draft draft;
  draft.project = project;
  draft.observed = projects_.observe(project);
  const auto chosen = plan_rollback(draft, request.release);
  if (!chosen) co_return chosen.error();
  if (auto confined = check_token(caller, draft.contents, draft.observed); !confined)
    co_return confined.error();
  const StoredRelease* const target = *chosen;
  if (auto present = co_await check_images(draft.contents); !present) {
    // `docker service update --image` leaves a fingerprint that says nothing about the new image.
    if (!target->status.was_adopted) co_return present.error();
    draft.plan.warnings.push_back(present.error().message + ", so the current image is used");
  }
  PlannedObjects planned;
  const auto pruned = co_await removed_networks(daemons_, draft.contents.networks);
  for (const auto& each : pruned) planned.networks.insert(each.first);
  if (auto checked = co_await writer_.check(project, draft.contents, planned, draft.plan.warnings);
      !checked)
    co_return checked.error();
  draft.plan.restores = draft.release.status.restores = target->status.number;
  draft.release.status.user = caller.name;
  draft.release.status.commit = target->status.commit;
  draft.release.directory = target->directory;
  if (auto assessed = assess(draft, !request.accepts_risks && !request.dry_run); !assessed)
    co_return assessed.error();
  if (request.dry_run) co_return draft.plan;
  co_return co_await start(std::move(draft));
}

}  // namespace dockherd::agent
