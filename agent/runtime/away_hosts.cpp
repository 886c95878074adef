#include "agent/runtime/away_hosts.hpp"

#include "agent/state/reschedule_rules.hpp"
#include "base/json_path.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/networks/asked.hpp"
#include "placement/create_rules.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

/// A key in the label that stores the original request, which a rescheduled container does not
/// keep.
constexpr const char* inherited_key = "inherited";
constexpr std::string_view one_off_label = "com.docker.compose.oneoff";

}  // namespace

/// The old container is still there while its successor is created. Compose's versions name the two
/// differently, but give them the same labels.
asio::awaitable<void> inherit_superseded(docker_client::Docker& docker, json& body,
                                         TimePoint deadline) {
  json* found = engine_api::object_in(&body, "Labels");
  if (found == nullptr || found->contains(supersedes_label) ||
      find_text(*found, one_off_label) != "False")
    co_return;
  json& labels = *found;
  json same = json::array({supersedes_label});
  for (const std::string_view key :
       {placement::project_label, placement::service_label, placement::copy_label, one_off_label})
    same.push_back(std::string(key) + "=" + find_text(labels, key));
  docker_client::DockerRequest request(
      "GET",
      "/containers/json?all=1&filters=" +
          docker_client::url_encode(dump_json(json{{"label", same}})),
      deadline);
  const auto response = co_await docker.call(std::move(request));
  const auto list = parse_json(response && response->ok() ? response->body : "");
  if (!list || !list->is_array() || list->empty()) co_return;
  const json& old = member_at(list->front(), {"Labels"});  // The youngest.
  if (find_text(old, trust::owner_label) != find_text(labels, trust::owner_label)) co_return;
  for (const char* label : {supersedes_label, started_empty_label}) {
    if (old.contains(label)) labels[label] = old.at(label);
  }
  engine_api::remember_asked(body, inherited_key, true);
}

bool has_inherited_superseded(const std::map<std::string, std::string>& labels) {
  const json all = labels;
  return engine_api::asked_in(&all).contains(inherited_key);
}

asio::awaitable<std::string> forgotten_data_warning(Herd& herd, docker_client::Docker& docker,
                                                    json body, TimePoint deadline) {
  std::vector<std::string> hosts, fresh;
  for (const LostNode& lost : herd.nodes.lost(herd.clock.now(), NodeTable::Forgotten::included)) {
    if (lost.forgotten) hosts.push_back(lost.hostname);
  }
  if (hosts.empty()) co_return std::string();
  const auto rules = placement::read_create_rules(body);
  if (!rules) co_return std::string();
  for (const std::string& volume : rules->volumes) {
    docker_client::DockerRequest request("GET", "/volumes/" + docker_client::url_encode(volume),
                                         deadline);
    const auto response = co_await docker.call(std::move(request));
    if (response && response->status == 404) fresh.push_back(volume);
  }
  if (fresh.empty()) co_return std::string();
  co_return "volume " + join(fresh) + " is new and empty; " + join(hosts) +
      " was forgotten, and may have one of that name";
}

}  // namespace dockherd::agent
