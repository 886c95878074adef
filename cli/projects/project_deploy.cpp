#include "cli/projects/project_deploy.hpp"

#include <algorithm>

#include "agent/controllers/projects/spec_changes.hpp"
#include "agent/ingress/served_container.hpp"
#include "base/project_labels.hpp"
#include "base/text.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/herd_facts.hpp"
#include "cli/projects/local_project.hpp"
#include "cli/projects/project_changes.hpp"
#include "docker_client/docker_requests.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds held_task_look{100};
constexpr std::chrono::seconds held_task_is_placed_in{60};
constexpr std::size_t most_manifest_bytes = 1'000u << 10;

bool has_mode(const json& spec, const std::string& mode) {
  return member_at(spec, {"Mode"}).contains(mode);
}

/// Those for HTTP routes may be the service's or its containers'.
json labels_of_tasks(const json& spec) {
  auto labels = labels_in(member_at(spec, {"TaskTemplate", "ContainerSpec", "Labels"}));
  labels.merge(labels_in(member_at(spec, {"Labels"})));
  return labels;
}

/// Its tasks are given hosts, and then wait for a service that never exists.
json held_back(json spec) {
  json& needs = spec["Labels"][model::depends_on_extension];
  needs = "its local files" + (needs.is_string() ? "," + needs.get<std::string>() : "");
  return spec;
}

std::string manifest_name(const compose::ProjectNames& names, const std::string& volume) {
  return names.of("copied-" + compose::fingerprint_of(volume));
}

bool is_as_asked(const json& network, const json& body) {
  const json& pools = member_at(network, {"IPAM", "Config"});
  for (const json& asked : member_at(body, {"IPAM", "Config"})) {
    const auto is_it = [&asked](const json& pool) {
      return find_text(pool, "Subnet") == find_text(asked, "Subnet");
    };
    if (asked.contains("Subnet") && std::ranges::none_of(pools, is_it)) return false;
  }
  return (member_at(network, {"Internal"}) == true) == (member_at(body, {"Internal"}) == true) &&
         (member_at(network, {"EnableIPv6"}) == true || member_at(body, {"EnableIPv6"}) != true);
}

}  // namespace

void ProjectDeploy::tell(const std::string& subject, const char* verb, const std::string& details) {
  has_told_ = true;
  print(printable(subject + (options_.images.is_dry_run ? ": would be " : ": ") + verb +
                  (details.empty() ? "" : " (" + details + ")")) +
        "\n");
}

const ProjectService* ProjectDeploy::present(const std::string& name) const {
  const auto found = std::ranges::find(present_, name, &ProjectService::name);
  return found == present_.end() ? nullptr : &*found;
}

Result<void> ProjectDeploy::read_herd() {
  auto away = read_herd_facts(herd_, project_.model, facts_);
  if (!away) return away.error();
  away_ = *std::move(away);
  auto services = read_project(herd_, full_name());
  if (!services) return services.error();
  present_ = *std::move(services);
  stored_.emplace(herd_, compose::names_of_project(project_.model, facts_));
  if (auto done = stored_->read(facts_.user); !done) return done;
  std::set<std::string> known = stored_->seeded_volumes();
  // Such a name, as that of prod.yaml, may be another folder's, too.
  const bool is_called_like_file =
      !files_.is_named && files_.files.front().stem().string().find("compose") == std::string::npos;
  for (const ProjectService& each : present_) {
    if (auto own = check_is_own(each.service, facts_.user); !own) return own;
    known.merge(compose::keep_facts_of(each.service["Spec"], facts_));
    const std::string folder =
        text_at(each.service, {"Spec", "Labels", compose::project_folder_label});
    if (is_called_like_file && !folder.empty() && folder != files_.directory.filename())
      return Error(errc::declined, "the project " + files_.name + " is from the folder " + folder +
                                       ": say -p " + files_.name +
                                       " if this is the same, or else another name");
  }
  for (const std::string& volume : known)
    if (!away_.empty() && facts_.volumes.insert(volume).second) unseen_volumes_.insert(volume);
  return {};
}

Result<void> ProjectDeploy::check_herd() {
  for (const json& spec : specs_.services) {
    if (auto checked = agent::check_ingress_labels({{"Labels", labels_of_tasks(spec)}}); !checked)
      return about(text_at(spec, {"Labels", compose_service_label}), checked.error());
  }
  if (auto done = check_surroundings(herd_, find_text(project_.model, "name"), specs_, facts_);
      !done)
    return done;
  for (const json& body : specs_.networks) {
    const std::string name = find_text(body, "Name");
    const auto network = look_at_network(herd_, name, facts_);
    if (!network) return network.error();
    if (!network->is_null() && !is_as_asked(*network, body))
      return Error(
          errc::declined,
          "the network " + name +
              " has other settings than the file, and a "
              "network cannot be changed: give it another name, or run \"dockherd down\" first");
  }
  return {};
}

Result<void> ProjectDeploy::provide_networks() {
  for (const json& body : specs_.networks) {
    const std::string name = find_text(body, "Name");
    if (facts_.networks.contains(name)) continue;
    if (!options_.images.is_dry_run) {
      auto created = call_api(herd_, "POST", "/networks/create", body);
      if (created && !find_text(*created, "Warning").empty())
        remark(find_text(*created, "Warning"));
      if (created) created = look_at_network(herd_, name, facts_);
      if (!created) return about("network " + name, created.error());
    }
    tell("network " + name, "created");
  }
  return {};
}

Result<void> ProjectDeploy::provide_files() {
  using Step = StoredProjectFiles::Step;
  for (const compose::ProjectFile& file : specs_.files) {
    const auto step = stored_->step_for(file);
    if (!step) return step.error();
    if (!options_.images.is_dry_run)
      if (auto stored = stored_->store(file, *step); !stored) return stored;
    if (*step == Step::update) updated_files_.insert(file.name);
    if (*step != Step::none && !stored_->is_bundle(file.name))
      tell(file.kind.substr(0, file.kind.size() - 1) + " " + file.name,
           *step == Step::create ? "created" : "updated");
  }
  return {};
}

/// Each volume is filled for the first service that mounts it.
Result<std::vector<SeedOrder>> ProjectDeploy::seeds_for(const json& spec) {
  const compose::ProjectNames names = compose::names_of_project(project_.model, facts_);
  const json& task = spec["TaskTemplate"];
  std::vector<SeedOrder> orders;
  if (has_mode(spec, "Global") || has_mode(spec, "GlobalJob")) return orders;
  for (const json& mount : member_at(task, {"ContainerSpec", "Mounts"})) {
    const auto seeded = specs_.seeded.extract(find_text(mount, "Source"));
    if (!seeded) continue;
    const bool is_new = !facts_.volumes.contains(seeded.key());
    SeedOrder order{seeded.key(), seeded.mapped().shown, names.labels(),
                    text_at(task, {"ContainerSpec", "Image"}),
                    member_at(task, {"Resources", "Limits"})};
    order.copied = labels_in(json_or_null(stored_->config(manifest_name(names, order.volume))));
    order.changes = seed_changes(seeded.mapped(), order.copied,
                                 is_new                ? SeedScope::new_volume
                                 : options_.overwrites ? SeedScope::all_files
                                                       : SeedScope::changes);
    order.overwrites = options_.overwrites || (is_new && away_.empty());
    if (!order.changes.empty() && unseen_volumes_.contains(order.volume))
      return Error(errc::declined, order.shown + " has changed, and its volume may be on " +
                                       join(away_) + ", which does not answer");
    if (dump_json(order.changes.manifest).size() > most_manifest_bytes)
      return Error(
          errc::too_large,
          order.shown + " has too many files: put it into the image, or use a named volume");
    if (!order.changes.empty()) orders.push_back(std::move(order));
  }
  return orders;
}

Result<void> ProjectDeploy::seed(const SeedOrder& order) {
  if (!options_.images.is_dry_run) {
    if (auto done = seed_volume(herd_, order); !done) return done;
    const compose::ProjectNames names = compose::names_of_project(project_.model, facts_);
    const compose::ProjectFile manifest{"configs", manifest_name(names, order.volume),
                                        dump_json(order.changes.manifest),
                                        names.labels({{seeded_volume_label, order.volume}})};
    if (order.changes.manifest == order.copied) return {};
    const auto step = stored_->step_for(manifest);
    if (auto stored = step ? stored_->store(manifest, *step) : step.error(); !stored) return stored;
  }
  if (order.changes.manifest != order.copied)
    tell(order.shown, "copied",
         "to the volume " + order.volume +
             (order.changes.removed.empty()
                  ? ""
                  : ", which loses " + shortened(join(order.changes.removed), 200)));
  return {};
}

Result<std::string> ProjectDeploy::host_of_task(const std::string& service) {
  const json filters{{"service", json::array({service})},
                     {"desired-state", json::array({"ready", "running"})}};
  std::string trouble = "no host has taken it";
  for (const auto began = std::chrono::steady_clock::now();
       std::chrono::steady_clock::now() - began < held_task_is_placed_in;
       herd_.pause(held_task_look)) {
    const auto tasks =
        call_api(herd_, "GET", "/tasks?filters=" + docker_client::url_encode(dump_json(filters)));
    if (!tasks) return tasks.error();
    for (const json& task : *tasks) {
      if (member_at(task, {"Status"}).contains("Err")) trouble = text_at(task, {"Status", "Err"});
      const std::string state = text_at(task, {"Status", "State"});
      if (!task.contains("NodeID") || state == "assigned" || state == "preparing" ||
          state == "rejected")
        continue;
      auto hosts = read_host_names(herd_);
      if (!hosts) return hosts.error();
      return (*hosts)[find_text(task, "NodeID")];
    }
  }
  return Error(errc::declined, service + ": " + trouble);
}

Result<void> ProjectDeploy::write_service(const json& spec, bool exists, bool is_forced) {
  if (options_.images.is_dry_run) return {};
  if (!exists) return create_service(herd_, spec);
  return update_service(herd_, spec["Name"], [&](json& stored) {
    const std::uint64_t forced = amount_at(stored, {"TaskTemplate", "ForceUpdate"});
    stored = spec;
    stored["TaskTemplate"]["ForceUpdate"] = forced + (is_forced ? 1 : 0);
  });
}

Result<void> ProjectDeploy::provide_service(const json& spec) {
  const std::string name = spec["Name"], key = text_at(spec, {"Labels", compose_service_label});
  const ProjectService* const before = present(name);
  std::set<std::string> changes;
  if (before != nullptr) changes = agent::changes_between(before->service["Spec"], spec);
  const bool is_retried =
      before != nullptr && before->progress().state == ServiceProgress::State::failed;
  if (is_retried) changes.insert("it had failed");
  bool exists = before != nullptr;
  if (exists && !has_mode(before->service["Spec"], spec["Mode"].begin().key()) &&
      !options_.images.is_dry_run) {
    if (auto removed = call_api(herd_, "DELETE", "/services/" + name); !removed)
      return removed.error();
    exists = false;
  }
  auto seeds = seeds_for(spec);
  if (!seeds) return seeds.error();
  // A new volume has to be filled on the host that the service will run on.
  const auto is_new = [this](const SeedOrder& order) {
    return !facts_.volumes.contains(order.volume);
  };
  const bool needs_host = std::ranges::any_of(*seeds, is_new) && !options_.images.is_dry_run;
  const bool is_held =
      needs_host && !exists && member_at(spec, {"Mode", "Replicated", "Replicas"}) != 0;
  if (is_held)
    if (auto written = write_service(held_back(spec), std::exchange(exists, true), false); !written)
      return written;
  if (is_held || (needs_host && exists && before->progress().wanted > before->progress().complete &&
                  !is_retried)) {
    const auto host = host_of_task(name);
    if (!host) return host.error();
    for (SeedOrder& order : *seeds)
      if (is_new(order)) order.host = *host;
  }
  for (const SeedOrder& order : *seeds)
    if (auto done = seed(order); !done) return done;
  if (before == nullptr || !changes.empty())
    if (auto written = write_service(spec, exists, is_retried); !written) return written;
  for (const auto& [list, member] :
       {std::pair("Secrets", "SecretName"), std::pair("Configs", "ConfigName")}) {
    for (const json& file : member_at(spec, {"TaskTemplate", "ContainerSpec", list}))
      if (before != nullptr && updated_files_.contains(find_text(file, member)))
        changes.insert(find_text(file, member));
  }
  if (before != nullptr && changes.empty()) return {};
  changed_.insert(name);
  tell(key, before == nullptr ? "created" : "updated",
       shortened(join({changes.begin(), changes.end()}), 300));
  return {};
}

/// With other files, as with one of several -f, the user may not mean to remove what is missing.
Result<void> ProjectDeploy::remove_orphans() {
  for (const ProjectService& each : present_) {
    if (project_.model["services"].contains(each.key()) || project_.disabled.contains(each.key()))
      continue;
    if (!options_.removes_orphans &&
        text_at(each.service, {"Spec", "Labels", compose_files_label}) != facts_.file_names) {
      remark(each.key() + " is from other files, and stays: --remove-orphans removes it");
      continue;
    }
    if (!options_.images.is_dry_run)
      if (auto removed = call_api(herd_, "DELETE", "/services/" + each.name()); !removed)
        return removed.error();
    tell(each.key(), "removed", "it is no longer in the file");
  }
  return {};
}

Result<void> ProjectDeploy::run() {
  const auto translate = [this]() -> Result<void> {
    auto specs = compose::specs_of_project(project_.model, facts_);
    if (!specs) return specs.error();
    specs_ = *std::move(specs);
    return {};
  };
  Result<void> done = read_local_facts(files_, project_.model, facts_);
  if (done) done = read_herd();
  if (done) done = translate();
  if (done) done = check_herd();
  if (done) done = images_.provide();
  if (done) done = provide_networks();
  // Now with the images and the networks as they are.
  if (done) done = translate();
  if (done) done = provide_files();
  // First, as a service that is renamed has the ports of the old one.
  if (done) done = remove_orphans();
  for (const json& spec : specs_.services)
    if (done) done = provide_service(spec);
  if (done && !has_told_) print("nothing has changed\n");
  if (!changed_.empty() || options_.images.is_dry_run)
    for (const std::string& sentence : specs_.remarks) remark(sentence);
  return done;
}

void ProjectDeploy::clean_up() {
  const auto services = read_project(herd_, full_name());
  if (!services) return;
  present_ = *services;
  stored_->remove_old_bundles(present_);
  images_.untag_old_builds(present_);
}

std::vector<std::string> ProjectDeploy::ports() {
  std::vector<std::string> lines;
  for (const ProjectService& each : present_) {
    for (const json& port : member_at(each.service, {"Endpoint", "Ports"})) {
      if (amount_at(port, {"PublishedPort"}) == 0) continue;
      lines.push_back(each.key() + ": port " + dump_json(port["PublishedPort"]) + "/" +
                      find_text(port, "Protocol") +
                      (port["PublishMode"] == "ingress" ? " on every host" : " on its own hosts"));
    }
    const std::string routes = find_text(labels_of_tasks(each.service["Spec"]), agent::web_label);
    if (!routes.empty())
      lines.push_back(each.key() + ": " + shortened(routes, 200) +
                      " on every host; \"dockherd ports\" shows health and certificates");
  }
  return lines;
}

}  // namespace dockherd::cli
