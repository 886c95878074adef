// `dockherd cluster`.
#include <CLI/CLI.hpp>

#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/project_changes.hpp"
#include "cli/streams/log_reader.hpp"
#include "cli/work/action_commands.hpp"
#include "cli/work/cluster_wait.hpp"
#include "cli/work/work_commands.hpp"
#include "cli/work/workspace_door.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

int show_cluster(HerdClient&, const json& answer) {
  print(cluster_lines(cluster_in(answer)));
  Listing listing;
  listing.columns = {
      {"name", "NODE"}, {"host", "HOST"}, {"state", "STATE"}, {"container", "CONTAINER"}};
  listing.rows = list_member(cluster_in(answer), "nodes");
  return show(listing, ListingFlags());
}

int show_saved(HerdClient&, const json& answer) {
  print(text_member(answer, "image") + "\n");
  const json& left_out = list_member(answer, "left_out");
  if (!left_out.empty())
    remark("the image does not contain volumes and shared files: " + value_text(left_out));
  return exit_code::done;
}

class ClusterCommand final : public ActionCommands {
 protected:
  void declare_own(CLI::App& app) override {
    const Show changed = [this](HerdClient& herd, const json& answer) {
      if (request_["action"] == "create-cluster") remark_on_new(cluster_in(answer));
      return wait_.tell(herd, answer);
    };
    declare_create(add_action(app, "create",
                              "Creates a cluster. A command for its members follows --.",
                              "create-cluster", "NAME", changed));
    add_listing_options(
        *add_action(app, "ls", "Lists clusters, and when they expire.", "list-clusters", nullptr,
                    [this](HerdClient&, const json& answer) { return list(answer); })
             .alias("list"),
        flags_, "names");
    add_action(app, "show", "Shows the members of clusters, and what is missing.", "list-clusters",
               "CLUSTER...", show_cluster);
    add_inspect(app, "list-clusters", "CLUSTER...", cluster_in);
    add_log_options(
        add_action(app, "logs", "Prints the output of all members.", "list-clusters", "CLUSTER",
                   [this](HerdClient& herd, const json& answer) { return logs(herd, answer); }),
        log_flags_);
    add_action(app, "open", "Opens a cluster's workspace in the browser.", "open-cluster",
               "CLUSTER", open_workspace);
    CLI::App& scale = add_action(app, "scale", "Adds members, or removes the last ones.",
                                 "scale-cluster", "CLUSTER", changed);
    add_field(scale, "NODES", "nodes", "", "the new number of members");
    add_field(scale, "--service", "service", "SERVICE", "the service to scale");
    wait_.declare(scale);
    wait_.declare(add_action(app, "stop", "Stops all members. Their files stay.", "stop-cluster",
                             "CLUSTER...", changed));
    wait_.declare(add_action(app, "start", "Starts all members, and recreates missing ones.",
                             "start-cluster", "CLUSTER...", changed));
    add_field(add_action(app, "extend", "Changes when a cluster expires.", "extend-cluster",
                         "CLUSTER", show_cluster),
              "TIME", "expire", "",
              "new lifetime from now, such as 8h, or never (default: the previous lifetime)");
    add_field(add_action(app, "save", "Saves a member as an image, without its volumes.",
                         "save-node", "NODE", show_saved),
              "IMAGE", "image", "", "an operator's is USER/NAME");
    app.get_subcommand("save")->get_option("NODE")->description("as lab/node-2");
    add_action(app, "rm", "Deletes clusters with their shared files, and ends their jobs.",
               "delete-cluster", "CLUSTER...",
               [this](HerdClient&, const json& answer) { return show_deleted(answer); })
        .alias("delete")
        ->alias("remove");
  }

  int ask(HerdClient& herd) override {
    const std::string given = text_member(request_, "name");
    const auto [cluster, node] = halves_of(given, '/', "node-1");
    if (request_["action"] == "save-node") request_.update({{"name", cluster}, {"node", node}});
    return ActionCommands::ask(herd);
  }

  /// What `up` makes of a plain Compose file is a project, which these subcommands take, too.
  Result<json> carry_out(HerdClient& herd) override {
    const std::string action = text_member(request_, "action"),
                      name = text_member(request_, "name");
    auto answer = herd.action(request_);
    if (answer && action == "list-clusters" && name.empty())
      add_projects(herd, (*answer)["clusters"]);
    if (answer || !is_not_found(answer.error())) return answer;
    auto project = find_cluster_or_project(herd, name);
    if (!project || member(cluster_in(*project), "project") != true) return answer;
    if (action == "list-clusters") return project;
    if (action == "save-node") return save_member(herd, cluster_in(*project));
    const std::string full_name = text_member(cluster_in(*project), "full_name");
    const std::int64_t replicas = digits_of(text_member(request_, "nodes"));
    Result<void> done = Error(
        errc::bad_request,
        name + " is a project, and this needs a cluster: \"dockherd up --cluster\" creates one");
    if (action == "delete-cluster") done = remove_project(herd, full_name, false);
    if (action == "stop-cluster") done = act_on_project(herd, ServiceAction::stop, full_name);
    if (action == "start-cluster") done = act_on_project(herd, ServiceAction::start, full_name);
    if (action == "scale-cluster")
      done = replicas < 0
                 ? Error(errc::bad_request, "NODES must be a number")
                 : scale_project(herd, full_name, text_member(request_, "service"), replicas);
    if (!done) return done.error();
    return action == "delete-cluster" ? project : find_cluster_or_project(herd, name);
  }

 private:
  Result<json> save_member(HerdClient& herd, const json& project) const {
    const std::string wanted = text_member(request_, "node"),
                      image = text_member(request_, "image");
    if (image.empty()) return Error(errc::bad_request, "IMAGE must be the name of an image");
    for (const json& each : list_member(project, "nodes")) {
      if (member(each, "name") != wanted) continue;
      const auto saved = call_api(herd, "POST",
                                  "/commit?container=" + text_member(each, "id") +
                                      "&repo=" + docker_client::url_encode(image),
                                  json::object());
      return saved ? json{{"image", image}} : saved;
    }
    return Error(errc::not_found, "there is no member " + wanted);
  }

  static void add_projects(HerdClient& herd, json& clusters) {
    const auto suffix = own_project_name(herd, "");
    const auto projects = suffix ? read_projects(herd) : suffix.error();
    if (!projects) return;  // An older agent has none.
    for (const auto& [name, services] : *projects) {
      if (member_at(services.front().service, {"Spec", "Labels"}).contains(compose_project_label))
        clusters.push_back(project_as_cluster(
            name.substr(0, name.size() - (name.ends_with(*suffix) ? suffix->size() : 0)), services,
            {}));
    }
  }

  void declare_create(CLI::App& create) {
    add_field(create, "-n,--nodes", "nodes", "NUMBER", "number of members (default: 1)");
    add_container_fields(create);
    add_field(create, "--share", "share", "PATH",
              "folder that all members share; it has no locks, so not for databases");
    create.add_flag_callback(
        "--workspace", [this] { request_.emplace("workspace", true); }, "add a Jupyter workspace");
    add_field(create, "--workspace-template", "workspace", "TEMPLATE", "with another workspace");
    add_field(create, "--workspace-image", "workspace_image", "IMAGE",
              "image of the workspace (default: the members' image)");
    add_field(create, "--idle", "idle", "TIME",
              "stop the cluster after this idle time, such as 2h");
    add_field(create, "--expire", "expire", "TIME",
              "delete the cluster after this time, such as 7d");
    wait_.declare(create);
  }

  int logs(HerdClient& herd, const json& answer) const {
    SelectionFlags members;
    for (const json& each : list_member(cluster_in(answer), "nodes")) {
      if (member(each, "state") != "missing") members.references.push_back(text_member(each, "id"));
    }
    if (members.references.empty()) return complain("it has no members now", exit_code::failed);
    return show_logs(herd, members, log_flags_);
  }

  int list(const json& answer) const {
    remark_unreadable(answer);
    Listing listing;
    listing.columns = {{"Name", "NAME"},       {"State", "STATE"},
                       {"Nodes", "NODES"},     {"Share", "SHARES", true, 1},
                       {"Expires", "EXPIRES"}, {"Remark", "REMARK"}};
    listing.key = "Name";
    for (const json& cluster : list_member(answer, "clusters")) {
      const json& missing = list_member(cluster, "missing");
      listing.rows.push_back(
          {{"Name", member(cluster, "name")},
           {"State", member(cluster, "state")},
           {"Nodes", list_member(cluster, "nodes").size()},
           {"Share", member(cluster, "share")},
           {"Expires", from_now(number_member(cluster, "expires"))},
           {"Remark", missing.empty() ? member(cluster, "stopped") : missing.front()}});
    }
    return show(listing, flags_);
  }

  ListingFlags flags_;
  LogFlags log_flags_;
  ClusterWait wait_;
};

}  // namespace

std::unique_ptr<Command> make_cluster_command() {
  return std::make_unique<ClusterCommand>();
}

}  // namespace dockherd::cli
