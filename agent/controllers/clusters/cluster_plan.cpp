#include "agent/controllers/clusters/cluster_plan.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "docker_client/container_health.hpp"
#include "docker_client/docker_status.hpp"

namespace dockherd::agent {

namespace {

/// Fills in health and exit code for an agent of 0.2, which sends only Docker's status text.
SeenNode with_values(SeenNode node) {
  if (!node.health.empty()) return node;
  node.health = docker_client::health_name(docker_client::health_in_status(node.status));
  if (node.state == "exited" || node.state == "restarting")
    node.exit_code = digits_of(halves_of(halves_of(node.status, '(').second, ')').first);
  return node;
}

bool has_succeeded(const SeenNode& node) {
  return node.state == "exited" && node.exit_code == 0;
}

bool lacks_its_program(const SeenNode& node) {
  return node.state == "restarting" && (node.exit_code == 126 || node.exit_code == 127);
}

bool is_active(const SeenNode& node) {
  return node.state == "running" || node.state == "paused" || node.state == "restarting";
}

bool is_well(const SeenNode& node) {
  return node.state == "running" &&
         docker_client::is_ready(docker_client::health_named(node.health));
}

class ClusterPlanner {
 public:
  ClusterPlanner(const Cluster& cluster, const ClusterView& view)
      : cluster_(cluster), view_(view), wanted_(cluster.nodes()) {}

  ClusterPlan make() {
    for (const auto& [node, host] : cluster_.placed) {
      if (!view_.contains(host)) plan_.placed[node] = host;
    }
    for (const auto& [host, part] : view_) {
      for (const SeenNode& node : part.nodes) take(with_values(node));
    }
    for (const auto& [node, host] : plan_.placed) {
      if (!view_.contains(host)) miss(node, "its host " + host + " does not answer");
    }
    const auto home = view_.find(cluster_.home);
    plan_.is_home_forgotten =
        home == view_.end() ? cluster_.is_home_forgotten : home->second.is_forgotten;
    if (cluster_.stopped.empty() && plan_.is_home_forgotten) {
      plan_.changes.clear();
      plan_.missing.push_back(cluster_.without_home());
      plan_.has_failed = true;
    } else if (cluster_.stopped.empty()) {
      for (const auto& [node, service] : wanted_) bring_up(node, service);
      if (!cluster_.home.empty() && !view_.contains(cluster_.home))
        miss("its files", "their home " + cluster_.home + " does not answer");
    }
    for (const auto& [host, part] : view_) check(host, part);
    // Replacements come last: they may need the new members, and a rollback ends the generation.
    const auto is_replacement = [](const NodeChange& each) { return each.operation == "replace"; };
    if (!std::ranges::all_of(plan_.changes, is_replacement))
      std::erase_if(plan_.changes, is_replacement);
    plan_.nodes.insert(plan_.outdated.begin(), plan_.outdated.end());
    return std::move(plan_);
  }

 private:
  void miss(const std::string& what, const std::string& why) {
    plan_.missing.push_back(what + ": " + why);
  }

  void change(const char* operation, const SeenNode& node, const char* why) {
    plan_.changes.push_back({operation, node.name, node.id, node.host});
    miss(node.name, why);
  }

  void take(const SeenNode& node) {
    plan_.placed[node.name] = node.host;
    const auto service = wanted_.find(node.name);
    if (service == wanted_.end()) return change("shutdown-container", node, "it is to be removed");
    if (node.mark != cluster_.mark_of(service->second)) {
      const bool is_stopped = !cluster_.stopped.empty();
      if ((node.state != "running" && !is_stopped) ||
          !plan_.outdated.emplace(node.name, node).second)
        return change("shutdown-container", node, "it has outdated settings");
      if (is_stopped && is_active(node)) change("stop-container", node, "it runs");
      return;
    }
    if (!plan_.nodes.emplace(node.name, node).second) {
      std::string advice = "it is on two hosts: remove one";
      // Only the first of the two is started.
      if (cluster_.stopped.empty() && !is_active(node))
        advice += ", and then run: dockherd cluster start " + cluster_.name;
      miss(node.name, advice);
    }
    if (!cluster_.stopped.empty() && is_active(node)) change("stop-container", node, "it runs");
  }

  /// Whether it has exited since it was started in this generation.
  bool has_ended(const SeenNode& node) const {
    return node.state == "exited" && cluster_.started.contains(node.name);
  }

  /// The first member that this service depends on and that does not meet the condition yet.
  std::string awaited_by(const std::string& service) const {
    const auto& needs = cluster_.services.at(service).needs;
    if (needs.empty()) return "";
    for (const auto& [name, other] : wanted_) {
      if (!needs.contains(other)) continue;
      if (!plan_.nodes.contains(name)) return name;
      const SeenNode& node = plan_.nodes.at(name);
      const std::string& condition = needs.at(other);
      const bool is_met = condition == "service_healthy"   ? is_well(node)
                          : condition == "service_started" ? is_active(node) || has_ended(node)
                                                           : has_ended(node) && has_succeeded(node);
      if (!is_met) return name;
    }
    return "";
  }

  void replace(const SeenNode& old, const std::string& service) {
    if (plan_.nodes.contains(old.name))
      return change("shutdown-container", old, "it has outdated settings");
    const std::string other = awaited_by(service);
    if (!other.empty()) return miss(old.name, "it waits for " + other);
    change("replace", old, "it has outdated settings");
  }

  void bring_up(const std::string& name, const std::string& service) {
    if (!plan_.placed.contains(name)) {
      plan_.changes.push_back({"create-container", name});
      miss(name, "it is missing");
    }
    if (plan_.outdated.contains(name)) replace(plan_.outdated.at(name), service);
    if (!plan_.nodes.contains(name)) return;
    const SeenNode& node = plan_.nodes.at(name);
    if (!is_active(node) && !has_ended(node)) {
      const std::string other = awaited_by(service);
      return other.empty() ? change("start-container", node, "it is not started")
                           : miss(name, "it waits for " + other);
    }
    const std::string restart =
        text_at(cluster_.services.at(service).container, {"HostConfig", "RestartPolicy", "Name"});
    if (is_well(node) ||
        (has_succeeded(node) && restart != "always" && restart != "unless-stopped"))
      return;
    miss(name, node.status + "; see \"dockherd logs " + cluster_.container_of(name) + "\"");
    plan_.has_failed |= has_ended(node) || node.health == "unhealthy" || lacks_its_program(node);
  }

  void check(const std::string& host, const ClusterPart& part) {
    if (part.is_moving) {
      plan_.changes.clear();
      plan_.has_failed = false;
      miss(host, "a member is being moved or replaced");
    }
    if (!cluster_.stopped.empty()) return;
    if (!part.files_problem.empty()) miss(host, part.files_problem);
    const auto unknown = std::ranges::find_if(part.unresolved, [this](const std::string& name) {
      return plan_.nodes.contains(name) && is_well(plan_.nodes.at(name));
    });
    if (unknown != part.unresolved.end())
      miss(host, "the name " + *unknown + " does not resolve there");
  }

  const Cluster& cluster_;
  const ClusterView& view_;
  const std::map<std::string, std::string> wanted_;
  ClusterPlan plan_;
};

}  // namespace

ClusterPlan plan_cluster(const Cluster& cluster, const ClusterView& view) {
  return ClusterPlanner(cluster, view).make();
}

std::vector<NodeChange> changes_due(const Cluster& cluster, const ClusterPlan& plan) {
  std::vector<NodeChange> due = plan.changes;
  if (cluster.observed_generation == cluster.generation)
    std::erase_if(due, [&cluster](const NodeChange& change) {
      return cluster.is_refused ||
             (change.operation != "shutdown-container" && change.operation != "replace");
    });
  return due;
}

void note_placements(Cluster& now, const Cluster& planned, const ClusterPlan& plan) {
  std::erase_if(now.placed, [&planned](const auto& entry) {
    const auto before = planned.placed.find(entry.first);
    return before != planned.placed.end() && before->second == entry.second;
  });
  now.placed.insert(plan.placed.begin(), plan.placed.end());
  for (const auto& [node, host] : now.placed) now.used.insert(host);
}

void reopen_after_late_changes(Cluster& now, const Cluster& planned,
                               const std::vector<NodeChange>& changes) {
  // A different generation is not reason enough: two leaders would reopen each other's forever.
  const bool wants_the_same = now.stopped.empty() == planned.stopped.empty() &&
                              now.share == planned.share &&
                              json(now.services) == json(planned.services);
  if (changes.empty() || wants_the_same) return;
  // Settings that were refused are tried again only if that brings a member back.
  const auto ends_a_member = [](const NodeChange& change) {
    return change.operation == "stop-container" || change.operation == "shutdown-container";
  };
  if (now.is_refused && std::ranges::none_of(changes, ends_a_member)) return;
  now.next_generation();
  for (const NodeChange& change : changes) {
    if (change.operation == "stop-container") now.started.erase(change.node);
  }
}

bool is_idle(const Cluster& cluster, const ClusterPlan& plan, std::int64_t last_job_activity,
             std::int64_t now) {
  if (cluster.idle == 0 || !cluster.stopped.empty() || plan.nodes.size() < plan.placed.size())
    return false;
  if (cluster.observed_generation != cluster.generation && !plan.changes.empty())
    return false;  // It is starting.
  std::int64_t quiet = now - std::max(cluster.touched, last_job_activity);
  for (const auto& [name, node] : plan.nodes) {
    if (node.state == "running") quiet = std::min(quiet, node.quiet);
  }
  return quiet >= cluster.idle;
}

void take_inspection(SeenNode& node, const json& inspection, WallTime now) {
  constexpr std::chrono::seconds runs_again_for{3};
  const json& state = member_at(inspection, {"State"});
  const std::string status = find_text(state, "Status");
  if (!status.empty()) node.state = status;
  node.exit_code = static_cast<std::int64_t>(amount_at(state, {"ExitCode"}));
  const WallTime started = docker_client::parse_docker_time(find_text(state, "StartedAt"));
  if (status == "running" && amount_at(inspection, {"RestartCount"}) > 0 &&
      now - started < runs_again_for)
    node.state = "restarting";
}

}  // namespace dockherd::agent
