#include "model/release.hpp"

#include "base/json_fields.hpp"
#include "base/route_labels.hpp"
#include "base/text.hpp"
#include "model/spec_validation.hpp"
#include "trust/base64.hpp"

namespace dockherd::model {

namespace {

constexpr std::size_t max_release_services = 500, max_release_names = 2'000, max_origin_bytes = 500;

ReleaseService read_release_service(const JsonReader& reader) {
  reader.only({"spec", "registry_auth"});
  ReleaseService service;
  reader.read("registry_auth", service.registry_auth);
  auto spec = read_service_spec(member_at(reader.whole(), {"spec"}));
  if (spec) {
    service.spec = ServiceSpec(*std::move(spec));
  } else {
    reader.refuse("spec", "is not valid: " + spec.error().message);
  }
  reader.require(!service.name().empty(), "spec.Name", "the name of a service");
  return service;
}

ReleaseFile read_release_file(const JsonReader& reader) {
  reader.only({"kind", "name", "labels", "data"});
  ReleaseFile file;
  reader.read("kind", file.kind);
  reader.expect(file.kind == "secret" || file.kind == "config", "kind", "secret or config");
  file.name = reader.required("name", "the name of a secret or a config");
  const json& labels = member_at(reader.whole(), {"labels"});
  file.labels = labels_in(labels);
  reader.check(labels.size() == file.labels.size(), "labels", "an object of strings");
  const auto data = trust::from_base64(reader.required("data", "base64"));
  if (!data) reader.refuse("data", "must be base64");
  file.data = trust::to_base64(data.value_or(""));
  return file;
}

std::set<std::string> volumes_shared_by_replicas(const ServiceSpec& spec) {
  std::set<std::string> volumes;
  const ServiceSettings& settings = spec.settings;
  if (settings.replicas < 2 || settings.most_on_a_host == 1 || settings.is_job) return volumes;
  for (const TaskMount& mount : spec.volumes) {
    if (mount.is_writable && !mount.source.contains("{{")) volumes.insert(mount.source);
  }
  return volumes;
}

}  // namespace

Result<ReleaseRequest> read_release_request(const json& body) {
  const JsonReader reader(body);
  reader.only({"services", "files", "keep", "remove_orphans", "commit", "directory", "strict",
               "accepts_risks", "dry_run", "new_networks", "new_configs"});
  ReleaseRequest request;
  for (const json& each : reader.list("services", max_release_services)) {
    const std::string place = "services[" + std::to_string(request.services.size()) + "]";
    request.services.push_back(read_release_service(reader.element(each, place)));
  }
  reader.require(!request.services.empty(), "services", "a list of services");
  for (const json& each : reader.list("files", max_release_names)) {
    const std::string place = "files[" + std::to_string(request.files.size()) + "]";
    request.files.push_back(read_release_file(reader.element(each, place)));
  }
  const auto names = [&reader](std::string_view key) {
    const std::vector<std::string> list = reader.strings(key, max_release_names);
    return std::set(list.begin(), list.end());
  };
  request.keep = names("keep");
  request.new_networks = names("new_networks");
  request.new_configs = names("new_configs");
  request.commit = shortened(reader.string("commit").value_or(""), max_origin_bytes);
  request.directory = shortened(reader.string("directory").value_or(""), max_origin_bytes);
  reader.read("remove_orphans", request.remove_orphans);
  reader.read("strict", request.strict);
  reader.read("accepts_risks", request.accepts_risks);
  reader.read("dry_run", request.dry_run);
  return reader.result(std::move(request));
}

Result<RollbackRequest> read_rollback_request(const json& body) {
  const JsonReader reader(body);
  reader.only({"release", "dry_run", "accepts_risks"});
  RollbackRequest request;
  request.release = reader.integer("release", 0).value_or(0);
  reader.read("dry_run", request.dry_run);
  reader.read("accepts_risks", request.accepts_risks);
  return reader.result(request);
}

void limit_to_services(ReleaseRequest& request, const std::set<std::string>& keys) {
  std::erase_if(request.services, [&keys](const ReleaseService& service) {
    return !keys.contains(service.spec.key);
  });
  std::set<std::string> used;
  for (const ReleaseService& service : request.services) {
    used.insert(service.spec.files.begin(), service.spec.files.end());
    used.insert("secret/" + service.spec.task_label(auth_label));
  }
  std::erase_if(request.files,
                [&used](const ReleaseFile& file) { return !used.contains(file.key()); });
}

std::string ReleaseChange::text(bool is_dry_run) const {
  return subject + (is_dry_run ? ": would be " : ": ") + verb +
         (details.empty() ? "" : " (" + details + ")");
}

Error unconfirmed_risks(const std::vector<std::string>& risks) {
  Error error(errc::docker_refused,
              "refused, because the herd has strictDeploys: " + join(risks, "; ") +
                  ". If this is intended, confirm it with --yes");
  error.docker_status = 409;
  return error;
}

std::string shared_volume_risk(const ServiceSpec& before, const ServiceSpec& spec) {
  const std::set<std::string> known = volumes_shared_by_replicas(before);
  for (const std::string& volume : volumes_shared_by_replicas(spec)) {
    if (!known.contains(volume))
      return "several replicas of " + spec.key + " will write to the volume " + volume +
             ", which would corrupt a database";
  }
  return "";
}

}  // namespace dockherd::model
