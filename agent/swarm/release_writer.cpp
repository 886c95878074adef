#include "agent/swarm/release_writer.hpp"

#include "agent/controllers/projects/release_order.hpp"
#include "agent/controllers/projects/release_plan.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service_changes.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/store/split_guard.hpp"
#include "base/hex.hpp"
#include "base/project_labels.hpp"
#include "model/service_extensions.hpp"
#include "trust/base64.hpp"

namespace dockherd::agent {

namespace {

Error about_part(const std::string& part, Error error) {
  error.message.insert(0, part + ": ");
  return error;
}

void add_planned(const ReleaseContents& contents, PlannedObjects& planned) {
  planned.files.insert(contents.file_versions.begin(), contents.file_versions.end());
  planned.services = contents.removed;
  for (const model::ReleaseService& service : contents.services)
    planned.services.insert(service.name());
}

}  // namespace

Result<void> ReleaseWriter::check_belongs(const Project& project, const std::string& key,
                                          const std::string& owner,
                                          const std::string& stack) const {
  if (is_same_owner(herd_, owner, project.owner) && stack == project.name) return {};
  const bool names_owner = herd_.is_admins(project.owner) && !herd_.is_admins(owner);
  return conflict(key +
                  (names_owner ? " belongs to the operator " + owner
                               : " already exists outside of this project") +
                  ": remove it, or give the project another name with -p");
}

Result<void> ReleaseWriter::check_file(const Project& project, const model::ReleaseFile& file,
                                       std::size_t also_new) const {
  engine_api::SwarmRequest create{"POST", "/" + file.kind + "s/create"};
  create.body = {{"Name", file.name}, {"Labels", file.labels}, {"Data", file.data}};
  create.caller = principal_of(herd_, project.owner);
  if (auto checked = secrets_.check_create(SwarmCall(std::move(create)), also_new); !checked)
    return about_part(shortened(file.name, 80), checked.error());
  const Store::Version record = store_.find(file.key());
  if (!record) return {};
  return check_belongs(project, file.key(), find_text(record->body, "owner"),
                       text_at(record->body, {"labels", stack_label}));
}

Result<void> ReleaseWriter::check_still_in_progress(const Project& project) const {
  const auto now = store_.read<Project>(projects_prefix + project.name);
  if (now && now->in_progress() != nullptr &&
      now->releases.back().current_step() == project.releases.back().current_step())
    return {};
  return Error(errc::declined, "the release was canceled");
}

asio::awaitable<Result<ReleaseWriter::PreparedService>> ReleaseWriter::prepare(
    const Project& project, const ReleaseContents& contents, const model::ServiceSpec& spec,
    const PlannedObjects& planned) {
  const std::string& name = spec.name;
  PreparedService prepared;
  Service& base = prepared.base;
  if (const ServiceBook::Entry* const entry = book_.find(name);
      entry != nullptr && !entry->service->is_removed) {
    base = *entry->service;
    prepared.replaced_id = base.id;
    if (auto own = check_belongs(project, services_prefix + name, base.owner, base.spec.project);
        !own)
      co_return own.error();
    if (changes_of_service(contents, spec, base).empty()) co_return prepared;
  } else if (auto counted = services_.check_count(principal_of(herd_, project.owner)); !counted) {
    co_return counted.error();
  }
  // A service cannot change its mode, so that takes a new one.
  if (base.spec.mode != spec.mode) {
    base = Service();
    base.id = swarm_id_of(hex_of(herd_.random()));
    base.name = name;
    base.owner = project.owner;
    base.created = wall_milliseconds(herd_.clock);
    for (const std::string& removed : contents.removed) {
      const ServiceBook::Entry* const old = book_.find(removed);
      base.has_listened |= old != nullptr && !old->service->is_removed &&
                           old->service->has_listened && share_clients(spec, old->service->spec);
    }
  }
  json body = spec.body;
  body["TaskTemplate"]["ForceUpdate"] = base.spec.force_update + contents.retried.count(name);
  auto built = co_await builder_.build(base, std::move(body), false, &planned);
  if (!built) co_return about_part(spec.key, built.error());
  prepared.built = *std::move(built);
  co_return prepared;
}

asio::awaitable<Result<std::vector<Service>>> ReleaseWriter::check(
    const Project& project, const ReleaseContents& contents, PlannedObjects planned,
    std::vector<std::string>& warnings) {
  std::map<std::string, std::size_t> added;  // By kind.
  for (const auto& [key, file] : contents.files) {
    if (auto checked = check_file(project, file, added[file.kind]); !checked)
      co_return checked.error();
    if (store_.find(key) == nullptr) ++added[file.kind];
  }
  add_planned(contents, planned);
  std::vector<Service> services;
  for (const model::ReleaseService& wanted : contents.services) {
    auto prepared = co_await prepare(project, contents, wanted.spec, planned);
    if (!prepared) co_return prepared.error();
    if (prepared->replaced_id.empty()) {
      if (auto may = may_create_record(herd_, store_, services_prefix + wanted.name()); !may)
        co_return may.error();
      if (auto counted =
              services_.check_count(principal_of(herd_, project.owner), added["service"]++);
          !counted)
        co_return counted.error();
    }
    Service& service = services.emplace_back(std::move(prepared->base));
    if (const std::optional<BuiltRevision>& built = prepared->built) {
      warnings.insert(warnings.end(), built->warnings.begin(), built->warnings.end());
      set_spec(service, built->spec, built->revision, wall_milliseconds(herd_.clock));
    }
  }
  co_return services;
}

/// Returns the version that tasks are to use. Unless it `publishes`, an existing file keeps its
/// data, and the release's tasks get theirs from the record of that version.
asio::awaitable<Result<std::int64_t>> ReleaseWriter::write_file(const Project& project,
                                                                const model::ReleaseFile& file,
                                                                std::int64_t version,
                                                                bool publishes) {
  if (auto checked = check_file(project, file); !checked) co_return checked.error();
  const std::string data = trust::from_base64(file.data).value_or("");
  std::int64_t used = version;
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (auto current = check_still_in_progress(project); !current) return current;
    Result<StoredFile> stored =
        body.is_null() ? StoredFile() : struct_from<StoredFile>(body, file.key());
    if (!stored) return stored.error();
    const std::int64_t now = wall_milliseconds(herd_.clock);
    if (body.is_null()) {
      stored->id = swarm_id_of(hex_of(herd_.random()));
      stored->name = file.name;
      stored->owner = project.owner;
      stored->created = now;
    } else if (auto own = check_belongs(project, file.key(), stored->owner,
                                        model::extension_text(stored->labels, stack_label));
               !own) {
      return own;
    }
    const auto before = trust::unseal(stored->sealed, keys_);
    const bool has_data = before && *before == data;
    used = has_data ? stored->version : std::max(version, stored->version + 1);
    const bool can_wait = !publishes && !body.is_null();
    if (can_wait || (has_data && stored->labels == file.labels)) return {};
    stored->sealed = trust::seal(data, keys_);
    stored->version = used;
    stored->labels = file.labels;
    stored->updated = now;
    ++stored->index;
    body.update(*stored);
    return {};
  };
  if (auto written = co_await change_or_create(herd_, store_, file.key(), edit); !written)
    co_return written.error();
  co_return used;
}

/// Unchanged services get the mark, too, which proves that this agent's view of them is current.
asio::awaitable<Result<void>> ReleaseWriter::write_service(const Project& project,
                                                           const ReleaseContents& contents,
                                                           const model::ReleaseService& wanted,
                                                           const PlannedObjects& planned) {
  const StoredRelease& release = project.releases.back();
  const auto is_written = [&release](const Service& service) {
    return !service.is_removed && service.release.step >= release.current_step();
  };
  if (const auto* const entry = book_.find(wanted.name());
      entry != nullptr && entry->record->is_sure && is_written(*entry->service))
    co_return Result<void>();
  const auto prepared = co_await prepare(project, contents, wanted.spec, planned);
  if (!prepared) co_return prepared.error();
  const ServiceWriter::Change change = [&](Service& service) -> Result<void> {
    if (is_written(service)) return {};
    if (auto current = check_still_in_progress(project); !current) return current;
    const auto& [base, replaced_id, built] = *prepared;
    if ((service.is_removed ? "" : service.id) != replaced_id ||
        (service.id == base.id && service.index != base.index))
      return conflict(base.name + " keeps being changed by somebody else");
    const bool was_changed =
        built || (service.release.step == release.step && service.release.was_changed);
    if (built) {
      const std::int64_t now = wall_milliseconds(herd_.clock);
      if (service.id != base.id) start_over(service, base);
      set_spec(service, built->spec, built->revision, now);
      if (contents.skipped.contains(base.name)) skip_run(service, now);
      if (release.is_going_back())
        mark_as_rollback(service,
                         "release " + std::to_string(release.status.number) + " has failed");
    }
    if (!wanted.registry_auth.empty() && !keys_.empty()) {
      service.sealed = trust::seal(wanted.registry_auth, keys_);
      service.registry = registry_of(service.current().task.image);
    }
    service.release = {release.current_step(), service.index, service.revision, was_changed};
    return {};
  };
  co_return co_await services_.write(wanted.name(), change);
}

asio::awaitable<Result<void>> ReleaseWriter::remove_service(const Project& project,
                                                            std::string name) {
  const ServiceWriter::Change change = [&](Service& service) -> Result<void> {
    if (auto current = check_still_in_progress(project); !current) return current;
    if (service.release.step > project.releases.back().current_step() ||
        !check_belongs(project, name, service.owner, service.spec.project))
      return Error(errc::not_found, "service " + name + " not found");
    service.is_removed = true;
    service.sealed = json();
    return {};
  };
  auto removed = co_await services_.write(name, change);
  if (!removed && removed.error().code == errc::not_found) co_return Result<void>();
  co_return removed;
}

asio::awaitable<Result<void>> ReleaseWriter::write_each(const Project& project,
                                                        const ReleaseContents& contents,
                                                        const std::vector<std::string>& names) {
  PlannedObjects planned;
  add_planned(contents, planned);
  Result<void> outcome;
  for (const std::string& name : names) {
    Result<void> done;
    if (const model::ReleaseService* const wanted = contents.find(name)) {
      done = co_await write_service(project, contents, *wanted, planned);
    } else {
      done = co_await remove_service(project, name);
    }
    if (!done) outcome = done;
    // On the way back, one service must not hold up the others.
    if (!done && !project.releases.back().is_going_back()) break;
  }
  co_return outcome;
}

asio::awaitable<Result<bool>> ReleaseWriter::write_services(const Project& project,
                                                            ReleaseContents contents) {
  bool publishes_now = false;  // Some tasks could not get their version from its own record.
  for (const auto& each : contents.files) {
    std::int64_t& version = contents.file_versions[each.first];
    const auto used = co_await write_file(project, each.second, version, false);
    if (!used) co_return used.error();
    publishes_now |= std::exchange(version, *used) != *used || !herd_.nodes.older_hosts().empty();
  }
  const StoredRelease& release = project.releases.back();
  const WriteOrder order = order_of_writes(release, contents, projects_.services_of(project));
  if (order.waits_for_migration && (publishes_now || !release.is_going_back())) co_return false;
  Result<void> done = co_await write_each(project, contents, order.first);
  if (done && !order.waits_for_migration) done = co_await write_each(project, contents, order.last);
  if (done && publishes_now) done = co_await publish_files(project, contents);
  if (!done) co_return done.error();
  co_return !order.waits_for_migration;
}

asio::awaitable<Result<void>> ReleaseWriter::complete(const Project& project,
                                                      const ReleaseContents& contents) {
  const std::vector<std::string> removed(contents.removed.begin(), contents.removed.end());
  if (auto done = co_await write_each(project, contents, removed); !done) co_return done;
  co_return co_await publish_files(project, contents);
}

asio::awaitable<Result<void>> ReleaseWriter::publish_files(const Project& project,
                                                           const ReleaseContents& contents) {
  for (const auto& each : contents.files) {
    const auto written =
        co_await write_file(project, each.second, contents.file_versions.at(each.first), true);
    if (!written) co_return written.error();
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
