#include "agent/swarm/service_writer.hpp"

#include "agent/claims/user_rules.hpp"
#include "agent/controllers/services/service_changes.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/store/split_guard.hpp"
#include "base/hex.hpp"
#include "base/project_labels.hpp"
#include "model/release.hpp"
#include "model/spec_shapes.hpp"
#include "model/spec_validation.hpp"
#include "trust/foreign_objects.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_services = 5'000, most_services_of_an_operator = 200;
/// "{}" in base64, which clients send when they have no credentials for the registry.
constexpr std::string_view no_credentials = "e30=";

json with_warnings(json answer, const SwarmCall& call, std::vector<std::string> warnings) {
  if (const auto ignored = model::ignored_members(call.body); !ignored.empty())
    warnings.push_back("these fields are not supported, and were ignored: " +
                       shortened(join(ignored), 500));
  answer["Warnings"] = warnings.empty() ? json() : json(warnings);
  return answer;
}

/// An admin is shown the owner of an operator's service as a label. `docker service update` sends
/// that back, whereas the deploy of an unrelated stack does not.
Result<void> take_owner_label(const trust::UserBook& users, const trust::Principal& caller,
                              const Service& service, json& spec) {
  json& labels = spec["Labels"];
  auto may = trust::check_overwrite(users, caller, labels_in(labels),
                                    {"service", service.name, service.owner});
  if (!users.is_admins(service.owner) &&
      !service.spec.labels.contains(std::string(trust::owner_label)))
    labels.erase(std::string(trust::owner_label));
  return may;
}

}  // namespace

asio::awaitable<Result<void>> ServiceWriter::write(std::string name, Change change) {
  const std::string token = hex_of(herd_.random()), key = services_prefix + name;
  const RecordEdit edit = [&](json& body) -> Result<void> {
    Result<Service> service = body.is_null() ? Service() : service_from(body, key);
    if (!service) return service.error();
    if (service->last_change == token) return {};
    if (auto changed = change(*service); !changed) return changed;
    service->last_change = token;
    if (body.is_null()) body = json::object();
    body.update(*service);
    return {};
  };
  co_return co_await change_or_create(herd_, store_, key, edit);
}

Result<void> ServiceWriter::check_count(const trust::Principal& caller,
                                        std::size_t also_new) const {
  std::size_t own = also_new;
  for (const auto& [name, entry] : book_.all())
    own += entry.service->owner == caller.name ? 1u : 0u;
  if (!caller.is_admin() && own >= most_services_of_an_operator)
    return swarm_refusal(
        403, "you have " + std::to_string(own) + " services, as many as an operator may have");
  if (book_.all().size() + also_new >= most_services)
    return swarm_refusal(
        409, "the herd has " + std::to_string(most_services) + " services, which is the limit");
  return {};
}

/// Null when there are none to keep.
json ServiceWriter::sealed_credentials(const SwarmCall& call,
                                       std::vector<std::string>& warnings) const {
  if (call.registry_auth.empty() || call.registry_auth == no_credentials) return {};
  if (!keys_.empty()) return trust::seal(call.registry_auth, keys_);
  warnings.emplace_back(
      "the registry's credentials are not kept, because a herd without a key cannot encrypt them: "
      "pull the image through the herd first");
  return {};
}

asio::awaitable<Result<SwarmAnswer>> ServiceWriter::create(SwarmCall call) {
  auto spec = model::read_service_spec(call.body);
  if (!spec) co_return spec.error();
  if (auto counted = check_count(call.caller); !counted) co_return counted.error();
  Service fresh;
  fresh.id = swarm_id_of(hex_of(herd_.random()));
  fresh.name = find_text(*spec, "Name");
  if (fresh.name.empty()) (*spec)["Name"] = fresh.name = "service_" + fresh.id.substr(0, 8);
  fresh.owner = call.caller.name;
  const Error taken = swarm_refusal(409, "service " + fresh.name + " already exists");
  if (const auto* known = book_.find(fresh.name); known != nullptr && !known->service->is_removed)
    co_return taken;
  if (auto may = may_create_record(herd_, store_, services_prefix + fresh.name); !may)
    co_return may.error();
  auto built = co_await builder_.build(fresh, *std::move(spec), call.predates_owner_checks);
  if (!built) co_return built.error();
  fresh.sealed = sealed_credentials(call, built->warnings);
  fresh.registry = registry_of(built->revision.task.image);
  fresh.created = wall_milliseconds(herd_.clock);
  const Change change = [&](Service& service) -> Result<void> {
    if (!service.id.empty() && !service.is_removed) return taken;
    start_over(service, fresh);
    set_spec(service, built->spec, built->revision, fresh.created);
    return {};
  };
  if (auto written = co_await write(fresh.name, change); !written) co_return written.error();
  co_return SwarmAnswer{201, with_warnings({{"ID", fresh.id}}, call, built->warnings)};
}

/// The query's `risks` is "shown" if the client has warned the user, or "accepted" if the user has
/// confirmed.
Result<void> ServiceWriter::check_scaling(const SwarmCall& call, const Service& before,
                                          BuiltRevision& built) const {
  if (!before.spec.labels.contains(compose_project_label)) return {};
  const std::string risk = model::shared_volume_risk(before.spec, model::ServiceSpec(built.spec));
  const auto answer = engine_api::query_value(call.query, "risks");
  if (risk.empty() || answer == "accepted") return {};
  if (herd_.settings.has_strict_deploys) return model::unconfirmed_risks({risk});
  if (!answer) built.warnings.push_back(risk);
  return {};
}

asio::awaitable<Result<SwarmAnswer>> ServiceWriter::update(SwarmCall call, Service before) {
  const bool rolls_back = engine_api::query_value(call.query, "rollback") == "previous";
  // What a rollback leads to is checked again: its ports may be taken, and its secrets gone.
  if (rolls_back && before.previous_spec.is_null())
    co_return Error(errc::bad_request, "service " + before.name + " does not have a previous spec");
  auto spec = model::read_service_spec(rolls_back ? before.previous_spec : call.body);
  if (!spec) co_return spec.error();
  if (find_text(*spec, "Name").empty()) (*spec)["Name"] = before.name;
  if ((*spec)["Name"] != before.name)
    co_return swarm_refusal(501, "renaming services is not supported");
  if (rolls_back && before.current().iteration != 0)
    co_return Error(errc::bad_request, "a job cannot be rolled back");
  if (!(*spec)["Mode"].contains(before.spec.mode))
    co_return swarm_refusal(501, "service mode change is not allowed");
  if (auto may = take_owner_label(users_of(herd_), call.caller, before, *spec); !may && !rolls_back)
    co_return may.error();
  auto built = co_await builder_.build(before, *std::move(spec));
  if (!built) co_return built.error();
  if (auto checked = check_scaling(call, before, *built); !checked) co_return checked.error();
  const json credentials = sealed_credentials(call, built->warnings);
  const Change change = [&](Service& service) -> Result<void> {
    if (service.id != before.id || service.is_removed)
      return Error(errc::not_found, "service " + before.name + " not found");
    if (auto checked = call.check_version(service.index); !checked) return checked;
    if (!credentials.is_null()) {
      service.sealed = credentials;
      service.registry = registry_of(built->revision.task.image);
    }
    const std::int64_t now = wall_milliseconds(herd_.clock);
    if (rolls_back) return roll_back(service, "manually requested rollback", now);
    set_spec(service, built->spec, built->revision, now);
    return {};
  };
  if (auto written = co_await write(before.name, change); !written) co_return written.error();
  co_return SwarmAnswer{200, with_warnings(json::object(), call, built->warnings)};
}

asio::awaitable<Result<void>> ServiceWriter::remove(std::string name, std::string id) {
  bool was_there = false;
  const Change change = [&](Service& service) -> Result<void> {
    if (service.id != id) return Error(errc::not_found, "service " + name + " not found");
    service.is_removed = was_there = true;
    service.sealed = json();
    return {};
  };
  auto written = co_await write(name, change);
  // A second try may find that the first has counted, and that the record is gone by now.
  if (!written && was_there && written.error().code == errc::not_found) co_return Result<void>();
  co_return written;
}

asio::awaitable<Result<SwarmAnswer>> ServiceWriter::serve(SwarmCall call) {
  if (call.is("POST", false, "create")) co_return co_await create(std::move(call));
  if (!call.is("POST", true, "update") && !call.is("DELETE", true)) co_return no_such_page();
  const auto found = reader_.find_service(call, call.name);
  if (!found) co_return found.error();
  Service service = *(*found)->service;
  if (call.method == "POST") co_return co_await update(std::move(call), std::move(service));
  if (auto removed = co_await remove(service.name, service.id); !removed) co_return removed.error();
  co_return SwarmAnswer();
}

}  // namespace dockherd::agent
