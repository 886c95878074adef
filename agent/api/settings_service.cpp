#include "agent/api/settings_service.hpp"

#include "agent/api/role_changes.hpp"
#include "agent/claims/user_rules.hpp"
#include "base/object_text.hpp"
#include "base/service_names.hpp"
#include "base/split.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::agent {

namespace {

/// A slow daemon must not delay the removal of a user.
constexpr std::chrono::seconds owned_objects_timeout{2};

/// Leaves out tasks and the herd's own helpers.
void add_listed_objects(const std::string& kind, std::string_view answer,
                        std::set<std::string>& objects) {
  for (const std::string_view text :
       elements_in(kind == "volume" ? slice_at(answer, {"Volumes"}) : answer)) {
    const json object = json_or_null(text);
    const std::vector<std::string> names = strings_in(member_at(object, {"Names"}));
    std::string name = names.empty() ? find_text(object, "Name") : names.front();
    name.erase(0, name.rfind('/') + 1);
    if (!name.starts_with("dockherd-") &&
        !member_at(object, {"Labels"}).contains(service_task_label))
      objects.insert((kind + " ").append(name));
  }
}

}  // namespace

/// Each is a kind and a name: "service shop_web".
asio::awaitable<std::set<std::string>> SettingsService::objects_of(std::string user,
                                                                   TimePoint deadline) const {
  std::set<std::string> objects;
  const std::vector<std::string> record_kinds{"project", "service", "secret",
                                              "config",  "job",     "cluster"};
  for (const std::string& kind : record_kinds) {
    for (const Store::Version& record : store_.all(kind + "/")) {
      if (find_text(record->body, "owner") == user)
        objects.insert((kind + " ").append(halves_of(record->key, '/').second));
    }
  }
  const json filters{{"label", {std::string(trust::owner_label) + "=" + user}}};
  const std::string query = "filters=" + docker_client::url_encode(dump_json(filters));
  const std::map<std::string, std::string> lists{
      {"container", "/containers/json?all=1&"}, {"network", "/networks?"}, {"volume", "/volumes?"}};
  std::set<std::string> silent;
  for (const auto& list : lists) {
    engine_api::NodeCall call("GET", list.second + query);
    const auto answers = co_await engine_api::call_all(daemons_.api(), std::move(call), deadline);
    for (const engine_api::HostAnswer& answer : answers) {
      if (answer.status == 200) add_listed_objects(list.first, answer.body, objects);
      if (answer.status != 200) silent.insert(answer.hostname);
    }
  }
  for (const LostNode& host : herd_.nodes.lost(herd_.clock.now())) silent.insert(host.hostname);
  if (users_of(herd_).find(user) != nullptr || herd_.is_admins(user)) {
    for (const std::string& host : silent)
      objects.insert("unknown objects on " + host + ", which did not answer");
  }
  co_return objects;
}

asio::awaitable<Result<json>> SettingsService::serve(WorkloadAction action,
                                                     trust::Principal caller) {
  std::vector<RoleChange> changes;
  if (caller.is_admin())
    changes = role_changes_in(member_at(action.fields, {"changes"}), users_of(herd_));
  const TimePoint deadline = herd_.clock.now() + owned_objects_timeout;
  json owned = json::object();
  for (const RoleChange& change : changes) {
    const std::set<std::string> objects = co_await objects_of(change.user, deadline);
    const auto transfers = decide_transfer(change, objects);
    if (!transfers) co_return transfers.error();
    if (change.was_admins) action.fields["changes"].emplace("transfer/" + change.user, *transfers);
    if (!objects.empty()) owned[change.user] = {{"objects", objects}, {"transferred", *transfers}};
  }
  auto answer = settings_.serve(action.operation, action.fields, caller);
  if (answer && !owned.empty()) (*answer)["owned"] = std::move(owned);
  co_return answer;
}

}  // namespace dockherd::agent
