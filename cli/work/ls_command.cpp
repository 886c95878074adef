// `dockherd ls`.
#include <CLI/CLI.hpp>

#include "base/project_labels.hpp"
#include "base/text.hpp"
#include "cli/containers/project_view.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/time_text.hpp"
#include "cli/work/project_problems.hpp"
#include "cli/work/work_commands.hpp"

namespace dockherd::cli {

namespace {

std::string ports_of_service(const json& service) {
  std::vector<std::string> ports;
  for (const json& port : member_at(service, {"Endpoint", "Ports"})) {
    if (amount_at(port, {"PublishedPort"}) != 0)
      ports.push_back(dump_json(port["PublishedPort"]) + "->" +
                      dump_json(member(port, "TargetPort")) + "/" + text_member(port, "Protocol"));
  }
  return join(ports);
}

/// "2026-11-21 02:06 +01:00".
std::string minute_text(std::int64_t nano) {
  const std::string text = local_time_text(nano);
  return text.substr(0, 10) + " " + text.substr(11, 5) + " " + text.substr(text.size() - 6);
}

json project_row(const json& cluster, const char* kind) {
  const json &nodes = list_member(cluster, "nodes"), &missing = list_member(cluster, "missing");
  const auto running = std::ranges::count_if(
      nodes, [](const json& node) { return member(node, "state") == "running"; });
  const auto wanted = std::ranges::count_if(
      nodes, [](const json& node) { return member(node, "completed") != true; });
  return {{"Name", member(cluster, "name")},
          {"Kind", kind},
          {"State", member(cluster, "state")},
          {"Running", std::to_string(running) + "/" + std::to_string(wanted)},
          {"Remark", missing.empty() ? json("") : missing.front()}};
}

class LsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("PROJECT", project_, "list the services of this project");
    add_listing_options(app, flags_, "names");
  }

  int ask(HerdClient& herd) override {
    // Without a name this is what the names of the caller's own projects end in.
    const auto full_name = own_project_name(herd, project_);
    if (!full_name) return complain(full_name.error());
    if (!project_.empty()) return list_services(herd, *full_name);
    const auto problems = ProjectProblems::read(herd);
    return problems ? list_projects(herd, *full_name, *problems) : complain(problems.error());
  }

 private:
  int list_projects(HerdClient& herd, const std::string& own_suffix,
                    const ProjectProblems& problems) const {
    auto projects = read_projects(herd);
    if (!projects) return complain(projects.error());
    const auto clusters = herd.action({{"action", "list-clusters"}});
    if (!clusters) return complain(clusters.error());
    Listing listing;
    listing.columns = {{"Name", "NAME"},
                       {"Kind", "KIND"},
                       {"State", "STATE"},
                       {"Running", "RUNNING"},
                       {"Remark", "REMARK"}};
    listing.key = "Name";
    for (auto& [name, services] : *projects) {
      const std::size_t length = name.size() - (name.ends_with(own_suffix) ? own_suffix.size() : 0);
      const bool is_project = services.front().spec.labels.contains(compose_project_label);
      listing.rows.push_back(project_row(project_as_cluster(name.substr(0, length), services, {}),
                                         is_project ? "project" : "stack"));
      if (json& row = listing.rows.back(); text_member(row, "Remark").empty())
        row["Remark"] = problems.remark_for(name);
    }
    for (const json& cluster : list_member(*clusters, "clusters"))
      listing.rows.push_back(project_row(cluster, "cluster"));
    return show(listing, flags_);
  }

  int list_services(HerdClient& herd, const std::string& full_name) const {
    auto services = read_project(herd, full_name);
    auto hosts = services ? read_host_names(herd) : services.error();
    if (!hosts) return complain(hosts.error());
    if (services->empty())
      return complain("there is no project " + quote_json(project_) +
                          "; for a cluster use \"dockherd cluster show\"",
                      exit_code::failed);

    Listing listing;
    listing.columns = {{"Service", "SERVICE"},      {"Name", "NAME", false},
                       {"Running", "RUNNING"},      {"Image", "IMAGE", true, 2},
                       {"Hosts", "HOSTS", true, 1}, {"Ports", "PORTS", true, 3},
                       {"Remark", "REMARK"}};
    listing.key = "Service";
    for (const ProjectService& each : *services) {
      const ServiceProgress progress = each.progress();
      std::set<std::string> on;
      for (const json& task : present_tasks(each.tasks))
        if (task.contains("NodeID")) on.insert((*hosts)[text_member(task, "NodeID")]);
      std::string note = text_at(each.service, {"UpdateStatus", "State"});
      if (note == "completed") note.clear();
      std::ranges::replace(note, '_', ' ');
      if (!progress.trouble.empty()) note += (note.empty() ? "" : ": ") + progress.trouble;
      if (const auto next = read_timestamp(progress.next_run))
        note += (note.empty() ? "next run at " : "; next run at ") + minute_text(*next);
      if (note.empty() && progress.complete > 0) note = "has completed";
      if (note.empty() && progress.restarts > 0)
        note = "restarts: " + std::to_string(progress.restarts);
      listing.rows.push_back(
          {{"Service", each.key()},
           {"Name", each.name()},
           {"Running", std::to_string(progress.running) + "/" + std::to_string(progress.wanted)},
           {"Image", each.spec.task.image},
           {"Hosts", shortened(join({on.begin(), on.end()}), 60)},
           {"Ports", ports_of_service(each.service)},
           {"Remark", note}});
    }
    return show(listing, flags_);
  }

  std::string project_;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_ls_command() {
  return std::make_unique<LsCommand>();
}

}  // namespace dockherd::cli
