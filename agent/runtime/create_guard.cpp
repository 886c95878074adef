#include "agent/runtime/create_guard.hpp"

#include "agent/claims/user_rules.hpp"
#include "agent/runtime/volume_mounts.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "base/project_labels.hpp"
#include "base/service_names.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/list_query.hpp"
#include "placement/create_rules.hpp"
#include "trust/foreign_objects.hpp"
#include "trust/members.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

using docker_client::DockerRequest;
using trust::Principal;

namespace {

/// The owner is in Labels of a network or a volume, and in Config.Labels of a container.
std::string owner_of(const json& thing) {
  const auto config = thing.find("Config");
  const auto owner = trust::owner_in(config == thing.end() ? thing : *config);
  return owner && *owner ? **owner : std::string();
}

Error not_there(const std::string& message) {
  Error error(errc::docker_refused, message);
  error.docker_status = 404;
  return error;
}

}  // namespace

Result<Principal> CreateGuard::known(const Principal& user) const {
  return users_of(herd_).vouched_for(user);
}

/// The daemon's answer; an empty object when the daemon answers 404.
asio::awaitable<Result<json>> CreateGuard::ask(DockerRequest request) {
  const auto response = co_await docker_.call(std::move(request));
  if (!response) co_return response.error();
  if (response->status == 404) co_return json::object();
  if (!response->ok()) co_return docker_client::refusal_of(*response);
  auto answer = parse_json(response->body);
  if (answer && !answer->is_object()) answer = json::object();
  co_return answer;
}

asio::awaitable<Result<CreateGuard::Checked>> CreateGuard::check(CreateOneAction asked,
                                                                 TimePoint deadline) {
  Checked checked;
  checked.action = std::move(asked);
  CreateOneAction& action = checked.action;
  const auto user = known(action.user.value_or(Principal()));
  if (!user) co_return user.error();
  if (user->is_admin()) co_return co_await check_for_admin(std::move(checked), deadline);
  if (user->only_reads()) {
    co_return trust::forbidden("the role " + std::string(to_string(user->role)) + " of " +
                               user->name + " does not permit a create");
  }
  if (const auto headers = only_registry_headers(action.headers); !headers)
    co_return headers.error();
  json& body = action.body;
  const trust::User* rules = users_of(herd_).find(user->name);
  auto references = trust::check_create(body, rules->allow);
  if (!references) co_return references.error();
  if (auto claimed = trust::claim_for(*user, body); !claimed) co_return claimed.error();
  if (auto within = states_what_is_counted(body, rules->quota); !within) co_return within.error();
  if (auto free = trust::may_take_name(users_of(herd_), user->name, action.name); !free)
    co_return free.error();
  auto ids = co_await own_containers(std::move(references->containers), user->name, deadline);
  if (!ids) co_return ids.error();
  auto networks = co_await own_networks(std::move(references->networks), user->name, deadline);
  if (!networks) co_return networks.error();
  auto volumes = co_await missing_volumes(std::move(references->volumes), user->name, deadline);
  if (!volumes) co_return volumes.error();
  trust::name_by_id(body, *ids);
  checked.volumes = *std::move(volumes);
  co_return checked;
}

/// A deploy takes whatever has the right name. With `docker run`, admins look after operators'
/// objects on purpose, so they only get a warning.
asio::awaitable<Result<CreateGuard::Checked>> CreateGuard::check_for_admin(Checked checked,
                                                                           TimePoint deadline) {
  const trust::UserBook& users = users_of(herd_);
  const CreateOneAction& action = checked.action;
  if (!users.in_use() || action.was_accepted || !users.is_admins(owner_of(action.body)))
    co_return checked;
  const trust::ObjectLabels labels = labels_in(member_at(action.body, {"Labels"}));
  if (labels.contains(std::string(supersedes_label)) ||
      serves_a_move(action.name, text_at(action.body, {"Labels", move_label})))
    co_return checked;

  std::vector<trust::OwnedObject> objects;
  const VolumeMounts volumes = volume_mounts_in(action.body);
  for (const auto& [name, is_writable] : volumes) objects.push_back({"volume", name, ""});
  json body = action.body;
  if (const auto rules = placement::read_create_rules(body)) {
    for (const std::string& name : rules->networks) objects.push_back({"network", name, ""});
    for (const std::string& name : rules->dependencies) objects.push_back({"container", name, ""});
  }
  for (trust::OwnedObject& object : objects) {
    DockerRequest request("GET",
                          "/" + object.kind + "s/" + docker_client::url_encode(object.name) +
                              (object.kind == "container" ? "/json" : ""),
                          deadline);
    const auto inspection = co_await ask(std::move(request));
    if (!inspection) co_return inspection.error();
    object.owner = owner_of(*inspection);
  }
  objects.push_back(trust::image_object(users, find_text(body, "Image")));
  for (const json& mount : member_at(body, {"HostConfig", "Mounts"})) {
    if (find_text(mount, "Type") == "image")
      objects.push_back(trust::image_object(users, find_text(mount, "Source")));
  }

  const bool is_deployed =
      labels.contains(service_task_label) || labels.contains(compose_service_label);
  for (const trust::OwnedObject& object : objects) {
    const auto may = trust::check_use(users, labels, object);
    if (may) continue;
    if (is_deployed) co_return may.error();
    checked.warnings.push_back(may.error().message);
  }
  co_return checked;
}

/// The containers' full ids, by the names that were given. Fails when one is not the owner's.
asio::awaitable<Result<std::map<std::string, std::string>>> CreateGuard::own_containers(
    std::set<std::string> names, std::string owner, TimePoint deadline) {
  std::map<std::string, std::string> ids;
  for (const std::string& name : names) {
    const auto container = co_await ask(docker_client::inspect_request(name, deadline));
    if (!container) co_return container.error();
    if (owner_of(*container) != owner) co_return not_there("No such container: " + name);
    ids[name] = find_text(*container, "Id");
  }
  co_return ids;
}

asio::awaitable<Result<void>> CreateGuard::own_networks(std::set<std::string> names,
                                                        std::string owner, TimePoint deadline) {
  for (const std::string& name : names) {
    DockerRequest request("GET", "/networks/" + docker_client::url_encode(name), deadline);
    const auto network = co_await ask(std::move(request));
    if (!network) co_return network.error();
    const std::string known_as = find_text(*network, "Name");
    const bool open = known_as == "bridge" || known_as == "none";
    if (!open && owner_of(*network) != owner) {
      // Not 404, which clients take for a missing image.
      co_return trust::forbidden("network " + name + " not found");
    }
  }
  co_return Result<void>();
}

asio::awaitable<Result<std::set<std::string>>> CreateGuard::missing_volumes(
    std::set<std::string> names, std::string owner, TimePoint deadline) {
  std::set<std::string> missing;
  for (const std::string& name : names) {
    DockerRequest request("GET", "/volumes/" + docker_client::url_encode(name), deadline);
    const auto volume = co_await ask(std::move(request));
    if (!volume) co_return volume.error();
    if (volume->empty()) {
      if (auto free = trust::may_take_name(users_of(herd_), owner, name); !free)
        co_return free.error();
      missing.insert(name);
    } else if (owner_of(*volume) != owner) {
      co_return trust::refused("the volume " + name, "it is not yours");
    }
  }
  co_return missing;
}

/// When a volume exists already, Docker answers the create with that volume. So the label in the
/// answer shows whether it is the caller's.
asio::awaitable<Result<void>> CreateGuard::make_volumes(std::set<std::string> names, Principal user,
                                                        TimePoint deadline) {
  std::set<std::string> made;
  Result<void> outcome;
  for (const std::string& name : names) {
    json wanted{{"Name", name}};
    trust::set_owner(wanted, user.name);
    DockerRequest request("POST", "/volumes/create", deadline);
    request.body = dump_json(wanted);
    const auto volume = co_await ask(std::move(request));
    if (!volume) {
      outcome = volume.error();
      break;
    }
    if (owner_of(*volume) != user.name) {
      outcome = trust::refused("the volume " + name, "it is not yours");
      break;
    }
    made.insert(name);
  }
  if (!outcome) co_await unmake_volumes(std::move(made), deadline);
  co_return outcome;
}

asio::awaitable<void> CreateGuard::unmake_volumes(std::set<std::string> names, TimePoint deadline) {
  for (const std::string& name : names) {
    DockerRequest request("DELETE", "/volumes/" + docker_client::url_encode(name), deadline);
    const auto removed = co_await docker_.call(std::move(request));
    if (!removed) herd_.log->warn("an unused volume may be left name={}", name);
  }
}

asio::awaitable<Result<void>> CreateGuard::may_act(Principal user, ContainerAction action,
                                                   TimePoint deadline) {
  const auto principal = known(user);
  if (!principal) co_return principal.error();
  if (principal->is_admin()) co_return Result<void>();
  if (principal->only_reads()) {
    if (action.operation == ContainerOperation::inspect && principal->role == trust::Role::viewer)
      co_return Result<void>();
    co_return trust::forbidden("the role " + std::string(to_string(principal->role)) + " of " +
                               principal->name + " does not permit " +
                               std::string(action_name(action.operation)));
  }
  const std::string id = action.ids.front();
  const auto container = co_await ask(docker_client::inspect_request(id, deadline));
  if (!container) co_return container.error();
  if (owner_of(*container) == principal->name) co_return Result<void>();
  co_return Error(errc::not_found, "no container " + quote_json(id) + " in the herd")
      .at_field("id");
}

Result<ListAction> CreateGuard::narrowed(ListAction action) const {
  if (!action.user) return action;
  const auto user = known(*action.user);
  if (!user) return user.error();
  if (user->role != trust::Role::operator_ || action.images) return action;
  auto filters = engine_api::read_filters(action.filters);
  if (!filters) return filters.error();
  (*filters)["label"][std::string(trust::owner_label) + "=" + user->name] = true;
  action.filters = dump_json(*filters);
  return action;
}

}  // namespace dockherd::agent
