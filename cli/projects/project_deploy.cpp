#include "cli/projects/project_deploy.hpp"

#include <algorithm>

#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/projects/docker_settings.hpp"
#include "cli/projects/herd_facts.hpp"
#include "cli/projects/local_project.hpp"
#include "compose/translation/compose_networks.hpp"
#include "compose/translation/project_release.hpp"
#include "model/served_container.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t most_manifest_bytes = 1'000u << 10;

/// It has to be filled on a host that the service can run on. Empty: any host will do.
Result<std::string> host_for_new_volume(const model::ServiceSpec& spec,
                                        const model::ReleasePlan& plan) {
  const std::string partner = model::partner_service(spec.labels);
  for (const std::string& name : {spec.name, partner}) {
    if (plan.hosts.contains(name)) return plan.hosts.at(name);
  }
  if (!partner.empty() || (spec.is_replicated() && spec.settings.replicas == 0))
    return std::string();
  return Error(errc::declined, spec.key +
                                   ": no host can run it, so its local files have nowhere to go. "
                                   "Check its constraints, reservations and ports");
}

std::string manifest_name(const compose::ProjectNames& names, const std::string& volume) {
  return names.of("copied-" + compose::fingerprint_of(volume));
}

}  // namespace

void ProjectDeploy::tell(const std::string& subject, const char* verb, const std::string& details) {
  has_told_ = true;
  print_progress(model::ReleaseChange{subject, verb, details}.text(options_.images.is_dry_run));
}

Result<void> ProjectDeploy::read_herd() {
  auto away = read_herd_facts(herd_, project_.model, facts_);
  if (!away) return away.error();
  facts_.away_hosts = *std::move(away);
  auto services = read_project_specs(herd_, name().full);
  if (!services) return services.error();
  unchanged_ = *std::move(services);
  if (auto done = stored_.read(name().full, facts_.user); !done) return done;
  std::set<std::string> known = stored_.seeded_volumes();
  // Such a name, as that of prod.yaml, may be another folder's, too.
  const bool is_called_like_file =
      !files_.is_named && !files_.files.front().stem().string().contains("compose");
  for (const ProjectService& each : *unchanged_) {
    if (each.service.contains("Operator") && each.service["Operator"] != facts_.user) continue;
    present_.insert(each.key());
    known.merge(compose::keep_facts_of(each.spec, facts_));
    const std::string folder = each.spec.label(compose::project_folder_label);
    if (is_called_like_file && !folder.empty() && folder != files_.directory.filename())
      return Error(errc::declined, "the project " + files_.name + " is from the folder " + folder +
                                       ": use -p " + files_.name +
                                       " if it is the same project, or choose another name");
  }
  for (const std::string& volume : known)
    if (!facts_.away_hosts.empty() && facts_.volumes.insert(volume).second)
      unseen_volumes_.insert(volume);
  return {};
}

Result<void> ProjectDeploy::check_herd() {
  known_ = look_up_objects(herd_, project_.model, specs_);
  if (auto done =
          check_surroundings(herd_, find_text(project_.model, "name"), specs_, known_, facts_);
      !done)
    return done;
  for (const json& body : specs_.networks) {
    const std::string name = find_text(body, "Name");
    const auto network = look_at_network(herd_, name, known_, facts_);
    if (!network) return network.error();
    if (auto same = compose::check_network_is_as_asked(*network, body); !same) return same;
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
      // Another `up` may have been quicker.
      if (created || created.error().docker_status == 409)
        created = look_at_network(herd_, name, known_, facts_);
      if (!created) return about("network " + name, created.error());
    }
    tell("network " + name, "created");
  }
  return {};
}

/// Each volume is filled for the first service that mounts it.
Result<std::vector<SeedOrder>> ProjectDeploy::seeds_for(const model::ServiceSpec& spec) {
  std::vector<SeedOrder> orders;
  if (spec.settings.is_global) return orders;
  for (const model::TaskMount& mount : spec.volumes) {
    const auto seeded = specs_.seeded.extract(mount.source);
    if (!seeded) continue;
    const bool is_new = !facts_.volumes.contains(seeded.key());
    SeedOrder order{seeded.key(), seeded.mapped().shown, names().labels(), spec.task.image,
                    member_at(spec.task.body, {"Resources", "Limits"})};
    order.copied = labels_in(json_or_null(stored_.config(manifest_name(names(), order.volume))));
    order.changes = seed_changes(seeded.mapped(), order.copied,
                                 is_new                ? SeedScope::new_volume
                                 : options_.overwrites ? SeedScope::all_files
                                                       : SeedScope::changes);
    order.overwrites = options_.overwrites || (is_new && facts_.away_hosts.empty());
    if (!order.changes.empty() && unseen_volumes_.contains(order.volume))
      return Error(errc::declined, order.shown + " has changed, and its volume may be on " +
                                       join(facts_.away_hosts) + ", which does not answer");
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
    const compose::ProjectFile manifest{
        "configs", manifest_name(names(), order.volume), dump_json(order.changes.manifest),
        names().labels({{model::seeded_volume_label, order.volume}})};
    if (order.changes.manifest == order.copied) return {};
    if (auto stored = stored_.store(manifest); !stored) return stored;
  }
  if (order.changes.manifest != order.copied)
    tell(order.shown, "copied",
         "to the volume " + order.volume +
             (order.changes.removed.empty()
                  ? ""
                  : ", which loses " + shortened(join(order.changes.removed), 200)));
  return {};
}

Result<void> ProjectDeploy::translate() {
  auto specs = compose::specs_of_project(project_.model, facts_);
  if (!specs) return specs.error();
  specs_ = *std::move(specs);
  return {};
}

Result<model::ReleasePlan> ProjectDeploy::send(bool is_dry_run, std::chrono::seconds timeout) {
  model::ReleaseRequest request = compose::release_of(specs_, names(), facts_);
  request.keep = project_.disabled;
  request.remove_orphans = options_.removes_orphans;
  request.directory = files_.directory;
  request.strict = options_.risks.is_strict;
  request.accepts_risks = accepts_risks_;
  if (!options_.services.empty()) {
    request.keep.insert(present_.begin(), present_.end());
    model::limit_to_services(request, chosen_);
  }
  request.dry_run = is_dry_run;
  if (!is_dry_run) {
    request.commit = git_commit_of(files_.directory);
    for (model::ReleaseService& service : request.services) {
      for (const std::string& header : registry_headers(service.spec.task.image))
        service.registry_auth = halves_of(header, ' ').second;
    }
  }
  return request_release(herd_, name(), "releases", request, timeout);
}

/// The herd validates the project before the builds, which may take long.
Result<model::ReleasePlan> ProjectDeploy::prepare() {
  Result<void> done = read_local_facts(files_, project_.model, facts_);
  if (done) done = read_herd();
  if (done) done = translate();
  if (done) done = check_herd();
  if (done && std::ranges::any_of(project_.model["services"],
                                  [](const json& service) { return service.contains("build"); })) {
    if (auto plan = send(true); !plan) return plan;
  }
  if (done) done = images_.provide(chosen_);
  if (done) done = translate();
  auto plan = done ? send(true) : done.error();
  if (!plan) return plan;
  for (const std::string& key : chosen_)
    std::ranges::copy(specs_.risks[key], std::back_inserter(plan->risks));
  return plan;
}

Result<void> ProjectDeploy::upload(const model::ReleasePlan& plan, std::chrono::seconds timeout) {
  Result<void> done = provide_networks();
  if (done) done = translate();  // A new network may have turned out to be host-local.
  if (!done) return done;
  std::vector<SeedOrder> orders;
  for (const json& body : specs_.services) {
    const model::ServiceSpec spec(body);
    if (!chosen_.contains(spec.key)) continue;
    auto seeds = seeds_for(spec);
    if (!seeds) return seeds.error();
    for (SeedOrder& order : *seeds) {
      const auto host =
          facts_.volumes.contains(order.volume) ? std::string() : host_for_new_volume(spec, plan);
      if (!host) return host.error();
      order.host = *host;
      orders.push_back(std::move(order));
    }
  }
  if (!orders.empty() && facts_.image_prefix.starts_with(project_images_prefix))
    return Error(errc::declined, orders.front().shown +
                                     " has changed, and a project's token cannot copy files into a "
                                     "volume: an admin must deploy this");
  // Running containers see these files at once.
  if (!orders.empty() && !options_.images.is_dry_run)
    done = wait_for_turn(herd_, name(), std::chrono::steady_clock::now() + timeout);
  for (const compose::ProjectFile& file : specs_.files) {
    if (done && !options_.images.is_dry_run && file.kind == "configs" &&
        model::is_bundle_name(name().full, file.name))
      done = stored_.store(file);
  }
  for (const SeedOrder& order : orders) {
    if (done) done = seed(order);
  }
  return done;
}

Result<std::int64_t> ProjectDeploy::run(std::chrono::seconds timeout) {
  const bool is_dry_run = options_.images.is_dry_run;
  const auto preview = prepare();
  if (!preview) return preview.error();
  RiskOptions risks = options_.risks;
  risks.assumes_yes |= is_dry_run;
  const auto accepted = risks.confirm_risks(preview->risks);
  if (!accepted) return accepted.error();
  accepts_risks_ = *accepted;
  // The herd would refuse it, too, but only after local files have been copied.
  if (preview->is_strict && !preview->risks.empty() && !accepts_risks_)
    return model::unconfirmed_risks(preview->risks);
  if (auto done = upload(*preview, timeout); !done) return done.error();
  const auto plan = is_dry_run ? preview : send(false, timeout);
  if (!plan) return plan.error();
  if (plan->number != 0) unchanged_.reset();
  print_plan(*plan, is_dry_run);
  for (const std::string& risk : plan->risks) {
    if (!std::ranges::contains(preview->risks, risk)) remark("warning: " + risk);
  }
  if (plan->changes.empty() && !has_told_)
    print_progress(plan->number == 0 ? "nothing has changed"
                                     : "nothing has changed, but the last release has failed");
  if (!plan->changes.empty() || is_dry_run)
    for (const std::string& sentence : specs_.remarks) remark(sentence);
  return plan->number;
}

std::set<std::string> ProjectDeploy::chosen_services() const {
  std::set<std::string> full_names;
  if (options_.services.empty()) return full_names;
  for (const std::string& key : chosen_) full_names.insert(names().of(key));
  return full_names;
}

void ProjectDeploy::clean_up() {
  const auto status = read_project_status(herd_, name());
  if (!status) return;
  stored_.remove_bundles_except(status->configs);
}

std::vector<std::string> ProjectDeploy::ports() {
  std::vector<std::string> lines;
  const auto services =
      unchanged_ ? Result<ProjectServices>(*unchanged_) : read_project_specs(herd_, name().full);
  if (!services) return lines;
  for (const ProjectService& each : *services) {
    for (const json& port : member_at(each.service, {"Endpoint", "Ports"})) {
      if (amount_at(port, {"PublishedPort"}) == 0) continue;
      lines.push_back(each.key() + ": port " + dump_json(port["PublishedPort"]) + "/" +
                      find_text(port, "Protocol") +
                      (port["PublishMode"] == "ingress" ? " on every host" : " on its own hosts"));
    }
    const std::string routes = each.spec.task_label(model::web_label);
    if (!routes.empty())
      lines.push_back(each.key() + ": " + shortened(routes, 200) +
                      " on every host; \"dockherd ports\" shows health and certificates");
  }
  return lines;
}

}  // namespace dockherd::cli
