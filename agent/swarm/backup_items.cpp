#include "agent/swarm/backup_items.hpp"

#include "agent/controllers/certificates/certificate.hpp"
#include "agent/controllers/jobs/job.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service.hpp"
#include "agent/controllers/services/swarm_record.hpp"
#include "agent/controllers/workloads/cluster.hpp"
#include "agent/problems/channel.hpp"
#include "agent/runtime/volume_group.hpp"
#include "base/host_names.hpp"
#include "base/network_names.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "engine_api/herd/network_id.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "placement/create_rules.hpp"
#include "trust/token.hpp"

namespace dockherd::agent {

namespace {

void note_needs(json container, json& item) {
  const auto rules = placement::read_create_rules(container);
  if (!rules) return;
  for (const std::string& volume : rules->volumes)
    if (!volume.starts_with("dockherd-")) item["volumes"].push_back(volume);
  for (const std::string& network : rules->networks) {
    if (!is_predefined_network(network) && !network.starts_with(network_of_cluster("")))
      item["networks"].push_back(network);
  }
}

Result<json> item_of_service(const Record& record) {
  const auto service = service_from(record.body, record.key);
  if (!service) return service.error();
  json item{{"body", {{"owner", service->owner}, {"spec", service->spec.body}}}};
  if (service->current().checks_owners) item["checks_owners"] = true;
  if (!service->sealed.is_null() && service->registry == registry_of(service->current().task.image))
    item["sealed"] = service->sealed;
  for (const auto& [id, name] : service->current().networks)
    if (!is_predefined_network(name)) item["networks"].push_back(name);
  for (const auto& [key, host] : service->homes) {
    const std::string volume(halves_of(key, '#').first);
    // Services are also tied to folders, and to host-local networks.
    if (!volume.starts_with('/') &&
        !service->current().networks.contains(engine_api::herd_network_id(volume)))
      item["volumes"].push_back(volume);
  }
  return item;
}

template <typename Body, typename Change>
Result<json> changed_body(const std::string& key, const json& body, const Change& change) {
  auto read = struct_from<Body>(body, key);
  if (!read) return read.error();
  if (!is_plain_name(read->name) || halves_of(key, '/').second != read->name ||
      !is_alphanumeric(read->id) || read->id.empty())
    return Error(errc::bad_request, shortened(key, 120) + " must have its own name and an id");
  change(*read);
  return json(*read);
}

/// The attempts of the old herd are left behind. Its account's count of orders still holds.
Result<json> restored_certificate(const std::string& key, const json& body, const json& sealed) {
  if (key == account_key) {
    auto account = struct_from<AcmeAccount>(body, key);
    if (!account) return account.error();
    account->sealed = sealed;
    return json(*account);
  }
  const auto old = struct_from<Certificate>(body, key);
  if (!old) return old.error();
  if (!is_host_pattern(old->name) || certificate_key(old->name) != key)
    return Error(errc::bad_request, shortened(key, 120) + " must have its own name");
  Certificate certificate;
  certificate.name = old->name;
  certificate.sealed = sealed;
  certificate.directory = old->directory;
  certificate.not_before = old->not_before;
  certificate.not_after = old->not_after;
  return json(certificate);
}

Result<json> restored_volume_labels(const std::string& key, const json& body) {
  const auto labels = placement::policy_labels_in(labels_in(member_at(body, {"labels"})));
  if (labels.empty() || !is_plain_name(key.substr(volume_labels_prefix.size())))
    return Error(errc::bad_request, shortened(key, 120) + " must have a volume's name and labels");
  return json{{"labels", labels}};
}

}  // namespace

bool belongs_in_backup(const Record& record) {
  const std::string& key = record.key;
  if (key.starts_with(services_prefix)) return member_at(record.body, {"is_removed"}) != true;
  if (key.starts_with(certificates_prefix)) return !member_at(record.body, {"sealed"}).is_null();
  if (amount_at(record.body, {"deleted"}) != 0) return false;
  if (key.starts_with(jobs_prefix)) return !find_text(record.body, "schedule").empty();
  return key == swarm_key || key.starts_with(secrets_prefix) || key.starts_with(configs_prefix) ||
         key.starts_with(clusters_prefix) || key.starts_with(volume_labels_prefix) ||
         key.starts_with(channels_prefix);
}

Result<json> backup_item(const Record& record) {
  Result<json> item = record.key.starts_with(services_prefix) ? item_of_service(record)
                                                              : json{{"body", record.body}};
  if (!item) return item;
  (*item)["key"] = record.key;
  json body = (*item)["body"];
  if (body.contains("sealed")) (*item)["sealed"] = body["sealed"];
  for (const char* member : {"sealed", "secret"}) (*item)["body"].erase(member);
  if (record.key.starts_with(jobs_prefix)) note_needs(member_at(body, {"container"}), *item);
  if (record.key.starts_with(clusters_prefix)) {
    for (const json& service : member_at(body, {"services"}))
      note_needs(member_at(service, {"container"}), *item);
    if (!find_text(body, "home").empty()) (*item)["host"] = body["home"];
  }
  return item;
}

Result<json> restored_body(const std::string& key, const json& body, const json& sealed,
                           std::int64_t now, const std::string& home) {
  if (key == swarm_key) {
    auto swarm = struct_from<SwarmRecord>(body, key);
    return swarm ? Result<json>(json(*swarm)) : swarm.error();
  }
  if (key.starts_with(secrets_prefix) || key.starts_with(configs_prefix))
    return changed_body<StoredFile>(key, body,
                                    [&sealed](StoredFile& file) { file.sealed = sealed; });
  if (key.starts_with(channels_prefix))
    return changed_body<Channel>(key, body,
                                 [&sealed](Channel& channel) { channel.sealed = sealed; });
  if (key.starts_with(certificates_prefix)) return restored_certificate(key, body, sealed);
  if (key.starts_with(volume_labels_prefix)) return restored_volume_labels(key, body);
  if (key.starts_with(jobs_prefix) && !find_text(body, "schedule").empty()) {
    return changed_body<Job>(key, body, [now](Job& job) {
      job.used.clear();
      job.firing.clear();
      job.fired = now;
    });
  }
  if (!key.starts_with(clusters_prefix))
    return Error(errc::bad_request,
                 quote_json(shortened(key, 120)) + " is not a known kind of backup item");
  return changed_body<Cluster>(key, body, [&](Cluster& cluster) {
    static_cast<ClusterStatus&>(cluster) = {};
    cluster.used.clear();
    cluster.touched = now;
    cluster.next_generation();
    if (!cluster.share.empty()) cluster.secret = trust::hash_of(trust::new_token());
    if (!cluster.home.empty()) cluster.used.insert(cluster.home = home);
  });
}

}  // namespace dockherd::agent
