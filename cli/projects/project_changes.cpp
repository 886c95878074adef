#include "cli/projects/project_changes.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/docker_settings.hpp"
#include "cli/projects/herd_facts.hpp"
#include "cli/projects/project_calls.hpp"
#include "model/release.hpp"

namespace dockherd::cli {

namespace {

constexpr int most_update_tries = 5;
constexpr std::chrono::milliseconds removal_look{200};
/// Beside the time that its containers may take to stop.
constexpr std::chrono::seconds removal_takes_at_most{30};

Result<void> send_spec(HerdClient& herd, const std::string& target, const json& spec) {
  const auto answer =
      call_api(herd, "POST", target, spec,
               registry_headers(text_at(spec, {"TaskTemplate", "ContainerSpec", "Image"})));
  if (!answer) return about(find_text(spec, "Name"), answer.error());
  for (const std::string& warning : strings_in(member_at(*answer, {"Warnings"}))) {
    // It advises to pull the image through the herd, which `up` does.
    if (!warning.starts_with("the registry's credentials")) remark(warning);
  }
  return {};
}

/// Each after those that it depends on: one without replicas holds nobody up.
ProjectServices in_start_order(ProjectServices services) {
  std::set<std::string> left;
  for (const ProjectService& each : services) left.insert(each.name());
  const auto is_free = [&left](const ProjectService& each) {
    return std::ranges::none_of(
        each.spec.dependencies,
        [&left](const model::Dependency& dependency) { return left.contains(dependency.service); });
  };
  for (auto placed = services.begin(), before = services.end(); placed != before;) {
    before = std::exchange(placed, std::stable_partition(placed, services.end(), is_free));
    for (auto each = before; each != placed; ++each) left.erase(each->name());
  }
  return services;
}

/// Also those that it has taken over from `docker compose` or from a cluster, which lack its label.
std::set<std::string> own_volumes_of(const ProjectServices& services) {
  std::set<std::string> volumes;
  for (const ProjectService& each : services) {
    for (const model::TaskMount& mount : each.spec.volumes) {
      if (mount.is_of_project && is_plain_name(mount.source)) volumes.insert(mount.source);
    }
  }
  return volumes;
}

/// Fails if a host that does not answer has run a service with a volume. Any other such host may
/// have one from earlier, which is likely if nothing of the project was found elsewhere.
Result<void> check_no_volume_is_left(HerdClient& herd, const ProjectServices& services,
                                     const HostNames& names, bool has_found_any) {
  const auto nodes = herd.action({{"action", "list-nodes"}});
  if (!nodes) return nodes.error();
  const std::vector<std::string> away = away_hosts_in(*nodes);
  for (const ProjectService& each : services) {
    const std::set<std::string> volumes = own_volumes_of({each});
    for (const json& task : volumes.empty() ? std::vector<json>() : each.tasks) {
      const auto host = names.find(find_text(task, "NodeID"));
      if (host != names.end() && std::ranges::contains(away, host->second))
        return Error(errc::declined,
                     "the volume " + *volumes.begin() + " was not deleted on " + host->second +
                         ", which does not answer: repeat this command when it is back");
    }
  }
  if (away.empty()) return {};
  const std::string text = "no volumes were deleted on hosts that do not answer: " + join(away);
  if (!has_found_any)
    return Error(errc::declined, text + ". Repeat this command when they are back");
  remark("warning: " + text);
  return {};
}

void apply_action(ServiceAction action, json& spec) {
  if (action == ServiceAction::stop) {
    const json replicas = std::exchange(spec["Mode"]["Replicated"]["Replicas"], 0);
    if (replicas != 0) spec["Labels"][model::stopped_replicas_label] = dump_json(replicas);
    return;
  }
  if (action == ServiceAction::restart)
    spec["TaskTemplate"]["ForceUpdate"] = amount_at(spec, {"TaskTemplate", "ForceUpdate"}) + 1;
  const std::int64_t replicas = digits_of(find_text(spec["Labels"], model::stopped_replicas_label));
  if (replicas > 0) spec["Mode"]["Replicated"]["Replicas"] = replicas;
  spec["Labels"].erase(model::stopped_replicas_label);
}

Result<void> wait_for_no_containers(HerdClient& herd, const std::string& filter,
                                    std::chrono::seconds longest) {
  for (const auto began = std::chrono::steady_clock::now();; herd.pause(removal_look)) {
    const auto left = call_api(herd, "GET", "/containers/json?all=1&" + filter);
    if (!left) return left.error();
    if (left->empty()) return {};
    if (std::chrono::steady_clock::now() - began > longest)
      return Error(errc::declined,
                   "some of its containers are still stopping: repeat this command to finish");
  }
}

void remove_named(HerdClient& herd, const std::string& kind, const std::string& name,
                  Result<void>& verdict) {
  const auto removed = call_api(herd, "DELETE", "/" + kind + "s/" + name);
  if (!removed && !is_not_found(removed.error()) && verdict)
    verdict = about(kind + " " + name, removed.error());
  if (removed && kind != "config") print(printable(kind + " " + name) + ": removed\n");
}

/// Returns how many there were. Goes on after a refusal, and `verdict` gets the first.
std::size_t remove_all_of(HerdClient& herd, const std::string& kind, const std::string& filter,
                          bool with_volumes, Result<void>& verdict) {
  const auto listed = call_api(herd, "GET", "/" + kind + "s?" + filter);
  if (!listed && verdict) verdict = listed.error();
  std::size_t count = 0;
  for (const json& thing : !listed            ? json()
                           : kind == "volume" ? member_at(*listed, {"Volumes"})
                                              : *listed) {
    if (!with_volumes && member_at(thing, {"Spec", "Labels"}).contains(model::seeded_volume_label))
      continue;
    ++count;
    remove_named(herd, kind, find_text(thing.contains("Spec") ? thing["Spec"] : thing, "Name"),
                 verdict);
  }
  return count;
}

/// `change` gets the present specification, and again when somebody else was quicker.
Result<void> update_service(HerdClient& herd, const std::string& name,
                            const std::function<void(json& spec)>& change, bool accepts_risks) {
  for (int tries = 1;; ++tries, herd.pause(removal_look)) {
    auto service = call_api(herd, "GET", "/services/" + name);
    if (!service) return about(name, service.error());
    json& spec = (*service)["Spec"];
    change(spec);
    auto done =
        send_spec(herd,
                  "/services/" + find_text(*service, "ID") +
                      "/update?risks=" + (accepts_risks ? "accepted" : "shown") +
                      "&version=" + std::to_string(amount_at(*service, {"Version", "Index"})),
                  spec);
    if (done || tries == most_update_tries || !done.error().message.contains("out of sequence"))
      return done;
  }
}

}  // namespace

Result<std::set<std::string>> act_on_services(HerdClient& herd, ServiceAction action,
                                              const ProjectServices& services) {
  std::set<std::string> changed;
  for (const ProjectService& each : in_start_order(services)) {
    if (action != ServiceAction::restart && !each.spec.is_replicated()) {
      remark(each.key() + " is not changed, because it is global or a job");
      continue;
    }
    if (auto done = update_service(herd, each.name(), std::bind_front(apply_action, action), true);
        !done)
      return done.error();
    changed.insert(each.name());
  }
  return changed;
}

Result<void> act_on_project(HerdClient& herd, ServiceAction action, const std::string& full_name) {
  const auto services = read_project(herd, full_name);
  const auto changed = services ? act_on_services(herd, action, *services) : services.error();
  if (!changed) return changed.error();
  return {};
}

Result<void> scale_project(HerdClient& herd, const std::string& full_name, const std::string& key,
                           std::int64_t replicas, const RiskOptions& risks) {
  const auto services = read_project(herd, full_name);
  if (!services) return services.error();
  std::vector<std::string> keys;
  for (const ProjectService& each : *services) {
    keys.push_back(each.key());
    if (each.key() != key && (!key.empty() || services->size() > 1)) continue;
    if (!each.spec.is_replicated())
      return Error(errc::bad_request, each.key() + " is global or a job, and has no replicas");
    const auto scale = [replicas](json& spec) {
      spec["Mode"]["Replicated"]["Replicas"] = replicas;
      spec["Labels"].erase(model::stopped_replicas_label);
    };
    const std::string risk = model::shared_volume_risk(each.spec, each.spec.with(scale));
    const auto accepted = risk.empty() ? Result<bool>(false) : risks.confirm_risks({risk});
    if (!accepted) return accepted.error();
    return update_service(herd, each.name(), scale, *accepted);
  }
  return Error(errc::bad_request, "--service must be one of " + shortened(join(keys), 300));
}

Result<void> remove_project(HerdClient& herd, const std::string& full_name, bool with_volumes,
                            const RiskOptions& risks) {
  const auto accepted = with_volumes ? risks.confirm_risks({model::volume_removal_risk(full_name)})
                                     : Result<bool>(true);
  if (!accepted) return accepted.error();
  // First, or a release in progress would create the services again.
  if (auto removed = remove_releases(herd, full_name, !*accepted); !removed) return removed;
  const std::string filter = with_labels({project_selector(full_name)});
  const auto services = read_project(herd, full_name);
  if (!services) return services.error();
  const auto hosts = with_volumes ? read_host_names(herd) : HostNames();
  std::chrono::seconds grace{10};
  for (const ProjectService& each : *services)
    grace = std::max(grace, std::chrono::ceil<std::chrono::seconds>(each.spec.settings.stop_grace));
  Result<void> verdict;
  std::size_t count = remove_all_of(herd, "service", filter, with_volumes, verdict);
  // A task gets that time for its clients, and again to exit.
  if (verdict) verdict = wait_for_no_containers(herd, filter, 2 * grace + removal_takes_at_most);
  if (!verdict) return verdict;
  for (const char* kind : {"network", "secret"})
    count += remove_all_of(herd, kind, filter, with_volumes, verdict);
  if (with_volumes) {
    for (const std::string& labels :
         {filter, with_labels({"com.docker.compose.project=" + full_name})})
      count += remove_all_of(herd, "volume", labels, with_volumes, verdict);
    for (const std::string& name : own_volumes_of(*services))
      remove_named(herd, "volume", name, verdict);
    if (verdict)
      verdict = check_no_volume_is_left(herd, *services, hosts ? *hosts : HostNames(), count > 0);
  }
  count += remove_all_of(herd, "config", filter, with_volumes && verdict, verdict);
  if (verdict && count == 0)
    return Error(errc::not_found, "there is no project " + quote_json(full_name));
  return verdict;
}

}  // namespace dockherd::cli
