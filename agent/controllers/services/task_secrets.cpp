#include "agent/controllers/services/task_secrets.hpp"

#include <algorithm>

#include "agent/controllers/workloads/owners.hpp"
#include "base/service_names.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds container_exists_within{60};
/// The record of a service may arrive before that of its secret.
constexpr std::chrono::milliseconds secret_arrives_within{2'000}, secret_poll_interval{100};
/// Where helpers have task_secrets_folder.
constexpr const char* secrets_in_helper = "/secrets";

}  // namespace

bool may_mount(const Herd& herd, const TaskRevision& revision, const TaskFile& file,
               const StoredFile& stored) {
  return !stored.id.empty() && (file.is_bundle || stored.id == file.id) &&
         (herd.is_admins(revision.owner) || stored.owner == revision.owner);
}

std::vector<json> TaskSecrets::mounts_of(const std::vector<TaskFile>& files) {
  std::vector<json> mounts;
  mounts.reserve(files.size());
  for (const TaskFile& file : files) {
    mounts.push_back({{"Type", "bind"},
                      {"Source", std::string(task_secrets_folder) + "/" + file.source},
                      {"Target", file.target},
                      {"ReadOnly", true}});
  }
  return mounts;
}

/// As one file, whose time is that of the last change.
Result<ArchivedFile> TaskSecrets::read(const TaskRevision& revision, const TaskFile& file) const {
  ArchivedFile whole{file.source, "", file.mode, file.user, file.group};
  for (const std::string& key : file.keys) {
    auto stored = store_.read<StoredFile>(key);
    const auto wanted = revision.files.find(key);
    if (stored && wanted != revision.files.end()) {
      // A release keeps the version that its tasks were deployed with.
      const auto kept = store_.read<SealedRecord>(file_version_key(key, wanted->second));
      if (stored->version != wanted->second && kept && !kept->sealed.is_null() &&
          is_same_owner(herd_, kept->owner, stored->owner)) {
        stored->sealed = kept->sealed;
        stored->version = wanted->second;
      }
    }
    if (!stored || !may_mount(herd_, revision, file, *stored) || wanted == revision.files.end() ||
        stored->version < wanted->second)
      return Error(errc::not_found, key + " is not known here");
    const auto data = trust::unseal(stored->sealed, keys_);
    if (!data) return Error(errc::declined, key + ": " + data.error().message);
    whole.contents += *data;
    whole.modified = stored->version / 1'000;
    if (whole.contents.size() > model::most_file_bytes_of_a_task) break;
  }
  return whole;
}

Result<std::string> TaskSecrets::archive_for(const TaskRevision& revision,
                                             const ServiceTask& task) const {
  model::BundledFiles archived;
  std::size_t bytes = 0;
  for (const TaskFile& file : files_of(revision, task)) {
    auto whole = read(revision, file);
    if (!whole) return whole.error();
    bytes += whole->contents.size();
    if (bytes > model::most_file_bytes_of_a_task)
      return Error(errc::too_large, "its secrets and configs have more than 8 MiB");
    if (!file.is_bundle) {
      archived.push_back(*std::move(whole));
      continue;
    }
    auto bundled = model::files_in_bundle(whole->contents);
    if (!bundled) return Error(errc::declined, file.keys.front() + ": " + bundled.error().message);
    if (archived.size() + bundled->size() >
        model::most_file_bytes_of_a_task / model::bytes_of_a_bundled_file)
      return Error(errc::too_large, "its configs have more than 8,192 files");
    for (ArchivedFile& each : *bundled) {
      each.name = each.name.empty() ? file.source : file.source + "/" + each.name;
      each.modified = whole->modified;
      archived.push_back(std::move(each));
    }
  }
  return archive_with(archived);
}

asio::awaitable<Result<void>> TaskSecrets::run_helper(std::string mode, std::string folder,
                                                      std::string archive) {
  const std::string name = helpers_.unique_name_for("secrets", mode);
  json body;
  body["Cmd"] = json::array({mode, folder});
  body["HostConfig"]["Binds"].push_back(std::string(task_secrets_folder) + ":" + secrets_in_helper);
  Result<void> done = co_await helpers_.run(name, std::move(body));
  const HostDaemon own = helpers_.daemon();
  if (done && !archive.empty()) {
    engine_api::NodeCall call("PUT", "/containers/" + name + "/archive?path=" + folder);
    call.content_type = "application/x-tar";
    call.body = std::move(archive);
    if (const auto put = co_await own.call(std::move(call)); !put) done = put.error();
  }
  co_await own.discard(name);
  co_return done;
}

asio::awaitable<Result<void>> TaskSecrets::check(std::shared_ptr<const Service> service,
                                                 ServiceTask task) {
  for (const TimePoint deadline = herd_.clock.now() + secret_arrives_within;;) {
    const auto archive = archive_for(service->revision_of(task), task);
    if (archive) co_return Result<void>();
    if (archive.error().code != errc::not_found || herd_.clock.now() >= deadline)
      co_return archive.error();
    co_await herd_.clock.sleep_for(secret_poll_interval);
  }
}

asio::awaitable<Result<void>> TaskSecrets::provide(std::shared_ptr<const Service> service,
                                                   ServiceTask task) {
  const TaskRevision& revision = service->revision_of(task);
  if (revision.files.empty()) co_return Result<void>();
  auto archive = archive_for(revision, task);
  if (!archive) co_return archive.error();
  kept_until_[task.id] = herd_.clock.now() + container_exists_within;
  const auto done = co_await run_helper("guard", secrets_in_helper, *std::move(archive));
  if (!done)
    co_return Error(errc::declined, "its secrets cannot be provided: " + done.error().message);
  co_return done;
}

asio::awaitable<Result<void>> TaskSecrets::provide_for(json body) {
  const ServiceBook::Entry* const entry =
      book_.find(text_at(body, {"Labels", swarm_service_label}));
  if (entry == nullptr) co_return Result<void>();
  const auto& tasks = entry->service->tasks;
  const auto task =
      std::ranges::find(tasks, text_at(body, {"Labels", swarm_task_label}), &ServiceTask::id);
  if (task == tasks.end()) co_return Result<void>();
  co_return co_await provide(entry->service, *task);
}

bool TaskSecrets::keep_only(const std::set<std::string>& tasks,
                            const std::set<std::string>& with_files) {
  const TimePoint now = herd_.clock.now();
  for (const std::string& task : with_files) kept_until_[task] = now;
  bool has_others = false;
  for (const auto& [task, until] : kept_until_) {
    if (tasks.contains(task)) continue;
    has_others = true;
    if (until <= now) loop_.begin("secrets/" + task, remove(task), std::chrono::seconds(5));
  }
  return has_others;
}

asio::awaitable<Result<void>> TaskSecrets::remove(std::string task) {
  const auto done = co_await run_helper("remove", secrets_in_helper + ("/" + task), "");
  if (done) kept_until_.erase(task);
  co_return done;
}

}  // namespace dockherd::agent
