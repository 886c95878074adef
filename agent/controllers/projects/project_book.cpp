#include "agent/controllers/projects/project_book.hpp"

#include "agent/controllers/leader.hpp"
#include "agent/controllers/projects/release_event.hpp"
#include "agent/controllers/projects/service_status.hpp"
#include "agent/controllers/services/pinned_images.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/store/split_guard.hpp"
#include "base/hex.hpp"
#include "base/project_labels.hpp"
#include "base/text.hpp"
#include "trust/base64.hpp"

namespace dockherd::agent {

namespace {

bool is_in_project(const Service& service, const std::string& project) {
  return !service.is_removed && service.spec.project == project &&
         !service.spec.settings.is_one_off;
}

void note_needs_of(const model::ReleaseService& service, StoredRelease& release) {
  const ImageReference image = image_reference_of(service.spec.task);
  release.images.insert(image.name);
  if (!image.pin.empty()) release.images.insert(image.pin);
  for (const std::string& name : service.spec.bundles)
    release.records.insert(configs_prefix + name);
}

}  // namespace

Result<Project> ProjectBook::find(const std::string& name, const trust::Principal& caller) const {
  if (const Store::Version record = store_.find(projects_prefix + name)) {
    if (may_see(caller, *record)) return body_of<Project>(*record);
    return Error(errc::not_found, "there is no project " + quote_json(name));
  }
  Project project{name, caller.name, {}};
  for (const auto& [key, entry] : services_.all()) {
    if (!is_in_project(*entry.service, name)) continue;
    project.owner = entry.service->owner;
    if (herd_.is_admins(project.owner)) break;  // An operator may have put the label on anything.
  }
  if (caller.role != trust::Role::operator_) return project;
  if (herd_.is_admins(project.owner))
    return Error(errc::not_found, "there is no project " + quote_json(name));
  project.owner = caller.name;
  return project;
}

ObservedServices ProjectBook::services_of(const Project& project) const {
  ObservedServices services;
  std::set<std::string> one_offs;
  for (const auto& [name, entry] : services_.all()) {
    if (!is_in_project(*entry.service, project.name) ||
        !is_same_owner(herd_, entry.service->owner, project.owner))
      continue;
    services[name].record = entry.service;
    one_offs.merge(one_off_services_in(entry.service->spec));
  }
  const ServiceHosts hosts = hosts_.all();
  const SeeTask seen = std::bind_front(&TaskTable::seen, &tasks_);
  for (auto& [name, service] : services) {
    service.must_complete = one_offs.contains(name);
    service.status = status_of_service(*service.record, hosts, seen, service.must_complete);
  }
  return services;
}

ObservedProject ProjectBook::observe(const Project& project) const {
  ObservedProject observed{services_of(project), {}};
  for (auto& [name, service] : observed.services) {
    const Service& record = *service.record;
    if (record.sealed.is_null() || record.registry != registry_of(record.current().task.image))
      continue;
    if (const auto credentials = trust::unseal(record.sealed, keys_))
      service.registry_auth = *credentials;
  }
  for (const std::string kind : {"secret", "config"}) {
    for (const Store::Version& record : store_.all(kind + "/")) {
      if (text_at(record->body, {"labels", stack_label}) != project.name ||
          (kind == "config" &&
           model::is_bundle_name(project.name, find_text(record->body, "name"))))
        continue;
      const auto file = body_of<StoredFile>(*record);
      if (!file || !is_same_owner(herd_, file->owner, project.owner) ||
          file->labels.contains(model::seeded_volume_label))
        continue;
      if (const auto data = trust::unseal(file->sealed, keys_))
        observed.files[record->key] = {{kind, file->name, file->labels, trust::to_base64(*data)},
                                       file->version};
    }
  }
  return observed;
}

Result<std::string> ProjectBook::read_sealed(const std::string& key) const {
  const Store::Version record = store_.find(key);
  if (!record) return Error(errc::declined, "the record " + key + " is missing");
  return trust::unseal(member_at(record->body, {"sealed"}), keys_);
}

Result<ReleaseContents> ProjectBook::read_contents(const std::string& key) const {
  const auto text = read_sealed(key);
  if (!text) return text.error();
  auto contents = struct_from<ReleaseContents>(json_or_null(*text), key);
  if (!contents) return contents;
  for (auto& [file_key, file] : contents->files) {
    const auto data = read_sealed(file_version_key(file_key, contents->file_versions[file_key]));
    if (!data) return data.error();
    file.data = trust::to_base64(*data);
  }
  return contents;
}

std::set<std::string> ProjectBook::records_of_releases() const {
  std::set<std::string> names;
  for (const Store::Version& record : store_.all(projects_prefix)) {
    for (const json& release : member_at(record->body, {"releases"})) {
      for (std::string& name : strings_in(member_at(release, {"records"})))
        names.insert(std::move(name));
    }
  }
  return names;
}

std::set<std::string> ProjectBook::needed_images() const {
  std::set<std::string> images;
  for (auto& [project, own] : images_by_project()) images.merge(own);
  return images;
}

std::map<std::string, std::set<std::string>> ProjectBook::images_by_project() const {
  std::map<std::string, std::set<std::string>> images;
  for (const Store::Version& record : store_.all(projects_prefix)) {
    for (const json& release : member_at(record->body, {"releases"})) {
      for (std::string& name : strings_in(member_at(release, {"images"})))
        images[record->key].insert(std::move(name));
    }
  }
  for (const auto& [name, entry] : services_.all()) {
    const Service& service = *entry.service;
    if (service.is_removed) continue;
    auto& own =
        images[service.spec.project.empty() ? name : projects_prefix + service.spec.project];
    for (const auto& [hash, revision] : service.revisions) {
      const ImageReference image = image_reference_of(revision.task);
      own.insert(image.name);
      if (!image.pin.empty()) own.insert(image.pin);
    }
  }
  return images;
}

std::set<std::string> ProjectBook::needed_records() const {
  std::set<std::string> keys = records_of_releases();
  for (const auto& [name, entry] : services_.all()) {
    for (const auto& [hash, revision] : entry.service->revisions) {
      for (const auto& [key, version] : revision.files) keys.insert(file_version_key(key, version));
    }
  }
  return keys;
}

bool ProjectBook::leads() const {
  const auto comes_first = [this](const auto& node) {
    return node.second.applies_releases && node.second.daemon_up &&
           node.second.hostname < herd_.settings.hostname;
  };
  return !herd_.stopping && herd_.own_status().daemon_up &&
         herd_.clock.now() - herd_.started >= records_known_after &&
         std::ranges::none_of(herd_.nodes.nodes(), comes_first);
}

asio::awaitable<Result<void>> ProjectBook::write_sealed(std::string key, std::string owner,
                                                        std::string data) {
  if (const auto known = read_sealed(key); known && *known == data && store_.find(key)->is_sure)
    co_return Result<void>();
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (body.is_null()) body = SealedRecord{owner, trust::seal(data, keys_)};
    const auto stored = trust::unseal(member_at(body, {"sealed"}), keys_);
    if (stored && *stored == data) return {};
    return conflict("another release has stored " + key + " at the same moment: try again");
  };
  // A release's key is random, so the other side of a split cannot create it too.
  if (key.starts_with(releases_prefix)) co_return co_await store_.change(key, edit);
  co_return co_await change_or_create(herd_, store_, key, edit);
}

asio::awaitable<Result<std::string>> ProjectBook::write_contents(const Project& project,
                                                                 ReleaseContents contents,
                                                                 StoredRelease& release) {
  for (auto& each : contents.files) {
    const std::string version_key =
        file_version_key(each.first, contents.file_versions[each.first]);
    std::string data = trust::from_base64(std::exchange(each.second.data, "")).value_or("");
    if (auto done = co_await write_sealed(version_key, project.owner, std::move(data)); !done)
      co_return done.error();
    release.records.insert(version_key);
  }
  for (model::ReleaseService& service : contents.services) {
    if (keys_.empty()) service.registry_auth.clear();  // It could not be encrypted.
    note_needs_of(service, release);
  }
  const std::string key = releases_prefix + project.name + "/" + hex_of(herd_.random());
  std::string text = dump_json(contents);
  if (auto done = co_await write_sealed(key, project.owner, std::move(text)); !done)
    co_return done.error();
  release.records.insert(key);
  co_return key;
}

asio::awaitable<Result<void>> ProjectBook::change(std::string name, Change change) {
  const std::string key = projects_prefix + name;
  const RecordEdit edit = [&](json& body) -> Result<void> {
    Result<Project> project = body.is_null() ? Project() : struct_from<Project>(body, key);
    if (!project) return project.error();
    if (auto changed = change(*project); !changed) return changed;
    if (project->releases.empty()) {
      body = json();
    } else {
      body.update(*project);
    }
    return {};
  };
  co_return co_await change_or_create(herd_, store_, key, edit);
}

asio::awaitable<Result<void>> ProjectBook::change_release(
    std::string name, std::int64_t step, std::function<void(StoredRelease&)> edit) {
  std::optional<model::TimelineEvent> event;
  const Change at_step = [&](Project& project) {
    if (project.in_progress() == nullptr || project.releases.back().current_step() != step)
      return Result<void>();
    StoredRelease& release = project.releases.back();
    const model::ReleaseState before = release.status.state;
    edit(release);
    if (release.status.state != before) event = release_event(project, release.status);
    return Result<void>();
  };
  auto done = co_await change(std::move(name), at_step);
  if (done && event) herd_.events.happened.emit(*event);
  co_return done;
}

asio::awaitable<Result<void>> ProjectBook::remove_record(std::string key) {
  const RecordEdit erase = [](json& body) {
    body = json();
    return Result<void>();
  };
  co_return co_await store_.change(std::move(key), erase);
}

}  // namespace dockherd::agent
