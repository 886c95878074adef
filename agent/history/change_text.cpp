#include "agent/history/change_text.hpp"

#include <algorithm>

#include "base/split.hpp"
#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::agent {

namespace {

bool is_among(std::string_view word, std::string_view words) {
  return std::ranges::contains(split_at(words, " "), word);
}

std::optional<UserChange> change_by_action(const http_api::AuditEntry& entry) {
  const std::string& action = entry.action;
  if (is_among(action, "deploy rollback work job-files cluster-files open-cluster test-channel"))
    return std::nullopt;
  const std::string& name = entry.container.empty() ? entry.node : entry.container;
  if (action == "register") return UserChange{"uncordon", "host", name};
  if (action == "unregister") return UserChange{"cordon", "host", name};
  if (action == "change-settings" && !entry.name.empty())
    return UserChange{"change", "", entry.name};
  if (action == "up") return UserChange{"deploy", "cluster", name};
  auto [verb, kind] = halves_of(action, '-');
  UserChange change{std::string(verb), std::string(kind), name};
  std::ranges::replace(change.kind, '-', ' ');
  return change;
}

std::optional<UserChange> change_by_docker_call(std::string_view method, std::string_view target,
                                                const http_api::AuditEntry& entry) {
  const engine_api::DockerRoute route = engine_api::find_docker_route(method, target);
  const auto [objects, rest] = halves_of(std::string_view(route.path).substr(1), '/');
  if (route.path == "/herd/exec") return UserChange{"exec in", "container", entry.container};
  if (route.path == "/images/create") return UserChange{"pull", "image", entry.name};
  if (objects == "swarm" && is_among(rest, "init leave"))
    return UserChange{std::string(rest), "swarm", ""};
  if (route.path == "/swarm/backup") return UserChange{"restore", "a backup", ""};
  if (!is_among(objects,
                "containers services secrets configs nodes networks volumes images projects"))
    return std::nullopt;
  const std::string kind(objects.substr(0, objects.size() - 1));
  if (method == "DELETE") {
    const std::string_view name = kind == "project" ? halves_of(rest, '/').first : rest;
    if (kind == "network" && !entry.name.empty()) return UserChange{"remove", kind, entry.name};
    return UserChange{"remove", kind, engine_api::percent_decode(name)};
  }
  if (rest == "prune") return UserChange{"prune", std::string(objects), ""};
  if (rest == "create")
    return UserChange{"create", kind, kind == "container" ? entry.container : entry.name};
  const std::size_t slash = rest.rfind('/');
  const std::string verb(slash == rest.npos ? "" : rest.substr(slash + 1));
  if (!is_among(verb,
                "start stop restart kill pause unpause update rename exec connect disconnect run"))
    return std::nullopt;
  return UserChange{verb == "exec" || verb == "run" ? verb + " in" : verb, kind,
                    engine_api::percent_decode(rest.substr(0, slash))};
}

}  // namespace

std::string UserChange::text() const {
  std::string words = verb;
  for (const std::string* word : {&kind, &name}) {
    if (!word->empty()) words.append(" ").append(*word);
  }
  return words;
}

std::optional<UserChange> change_in(const http_api::AuditEntry& entry) {
  const auto [method, target] = halves_of(entry.action, ' ');
  if (target.empty()) return change_by_action(entry);
  if (!target.starts_with('/') || engine_api::find_docker_route(method, target).path.size() < 2)
    return std::nullopt;
  return change_by_docker_call(method, target, entry);
}

}  // namespace dockherd::agent
