#include "agent/runtime/replace/plan_reader.hpp"

#include <algorithm>

#include "agent/claims/user_rules.hpp"
#include "agent/runtime/replace/update_body.hpp"
#include "base/service_names.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "trust/create_policy.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_in_a_group = 64;

/// An admin may have given the container rights that its owner must not take to another host or
/// image.
Result<void> check_for(const trust::Principal& user, const Herd& herd, const json& body) {
  if (user.is_admin()) return {};
  const trust::User* rules = users_of(herd).find(user.name);
  const auto checked =
      trust::check_create(body, rules == nullptr ? trust::Allowance() : rules->allow);
  if (!checked) return checked.error();
  return {};
}

/// The agent has added these mounts to a service's task, where its owner could not have.
json without_task_secrets(json body) {
  json* const mounts = find_member(made_object(body, "HostConfig"), "Mounts");
  if (mounts == nullptr || !mounts->is_array()) return body;
  std::erase_if(mounts->get_ref<json::array_t&>(), [](const json& mount) {
    return find_text(mount, "Source").starts_with(std::string(task_secrets_folder) + "/");
  });
  return body;
}

}  // namespace

asio::awaitable<Result<FileChanges>> changes_of(const HostDaemon& from, const json& inspection) {
  const auto list = co_await from.get("/containers/" + find_text(inspection, "Id") + "/changes");
  if (!list) co_return list.error();
  co_return read_changes(*list, inspection);
}

/// What this agent remembers of an image that its daemon has dropped, or another host knows; else
/// null.
asio::awaitable<json> PlanReader::lost_image(std::string id) const {
  if (json known = memory_.settings_of(id); !known.is_null()) co_return known;
  const std::vector<engine_api::HerdNode> nodes = daemons_.hosts().nodes();
  for (const engine_api::HerdNode& node : nodes) {
    if (node.self || !node.daemon_up) continue;
    const HostDaemon other = daemons_.of(node);
    const auto image = co_await other.inspect_image(id);
    if (image && !image->is_null()) co_return *image;
  }
  co_return json();
}

asio::awaitable<Result<MovePlan>> PlanReader::read_plan(const MoveStatus& move,
                                                        std::string_view containers) const {
  const HostDaemon from = daemons_.own();
  const auto inspection = co_await from.inspect(move.id);
  if (!inspection) co_return inspection.error();
  if (inspection->is_null()) co_return Error(errc::not_found, "it was removed");
  MoveFacts facts;
  facts.inspection = *inspection;
  for (const auto& lost : daemons_.hosts().lost_containers()) facts.lost.insert(lost.id);
  auto changes = co_await changes_of(from, *inspection);
  if (!changes) co_return changes.error();
  facts.changes = std::move(*changes);
  std::set<std::string> volumes;
  for (const json& mount : member_at(*inspection, {"Mounts"})) {
    if (find_text(mount, "Type") == "volume") volumes.insert(find_text(mount, "Name"));
  }
  for (const std::string& each : volumes) {
    auto volume = co_await from.find("/volumes/" + docker_client::url_encode(each));
    if (!volume) co_return volume.error();
    facts.volumes.push_back(std::move(*volume));
  }
  facts.containers = containers;
  auto image = co_await from.inspect_image(find_text(*inspection, "Image"));
  if (!image) co_return image.error();
  if (image->is_null()) image = co_await lost_image(find_text(*inspection, "Image"));
  facts.origin = origin_of(*inspection, *image);
  facts.cpus = from.node().view.cpus;
  const bool is_specified = !move.options.specification.is_null();
  if (move.options.image && !is_specified) {
    if (find_text(facts.origin, "Id").empty()) {
      co_return Error(errc::declined,
                      "no host has its image any more, so its own settings cannot be told from the "
                      "image's: recreate it, for example with \"docker compose up\"");
    }
    const std::string wanted = image_wanted(facts.origin, move.options);
    image = json();
    // An update that is carried out has fetched the herd's image by now.
    if (move.state != MoveState::moving) image = co_await images_.replacement_of(wanted);
    if (image->is_null()) image = co_await from.inspect_image(wanted);
    if (!image) co_return image.error();
    facts.new_image = *image;
  }
  const json& networks = member_at(*inspection, {"NetworkSettings", "Networks"});
  for (const auto& [network, endpoint] : networks.items()) {
    if (daemons_.hosts().is_linked(network)) facts.linked_networks.insert(network);
  }
  auto plan = plan_move(std::move(facts), move.options);
  if (!plan || plan->is_current) co_return plan;
  refresh_rules_(plan->name, plan->body["Labels"]);
  if (is_specified) plan->specified_by = move.user;
  if (auto may = check_for(move.user, herd_, without_task_secrets(plan->body)); !may)
    co_return may.error();
  co_return plan;
}

asio::awaitable<Result<std::vector<MovePlan>>> PlanReader::read_group(
    const MoveStatus& move, std::string_view containers) const {
  std::vector<MovePlan> plans;
  std::vector<std::string> ids{move.id};
  for (std::size_t next = 0; next < ids.size(); ++next) {
    if (next == most_in_a_group)
      co_return Error(errc::declined, "more than " + std::to_string(most_in_a_group) +
                                          " containers share volumes with it");
    MoveStatus member = move;
    member.id = ids[next];
    auto plan = co_await read_plan(member, containers);
    if (plan && !move.user.is_admin() &&
        find_text(plan->body["Labels"], trust::owner_label) != move.user.name)
      co_return Error(errc::declined, "a container of another user shares a volume with it");
    if (!plan && next == 0) co_return plan.error();
    if (!plan) {
      const std::string name =
          move.user.is_admin() ? herd_.name_of(member.id) : "another container";
      co_return Error(errc::declined,
                      name + " shares a volume with it, and cannot move: " + plan.error().message);
    }
    for (const std::string& id : plan->sharers) {
      if (!std::ranges::contains(ids, id)) ids.push_back(id);
    }
    plans.push_back(*std::move(plan));
  }
  // The first one's move copies the volumes of all.
  std::vector<json>& volumes = plans.front().copied_volumes;
  for (std::size_t i = 1; i < plans.size(); ++i) {
    plans.front().copies_all_attributes |=
        member_at(plans[i].body, {"HostConfig", "Privileged"}) == true;
    for (const json& volume : plans[i].copied_volumes) {
      const auto is_it = [&volume](const json& each) {
        return find_text(each, "Name") == find_text(volume, "Name");
      };
      if (std::ranges::none_of(volumes, is_it)) volumes.push_back(volume);
    }
  }
  co_return plans;
}

void note_plan(MoveStatus& move, const MovePlan& plan) {
  move.stops_because = plan.stops_because;
  if (plan.updates) move.image = find_text(plan.body, "Image");
  if (plan.is_current) move.state = MoveState::current;
  if (!plan.is_current && !plan.dropped.empty())
    move.remark = "files outside of volumes are dropped, as " + plan.dropped;
}

std::string together_with(const std::vector<MovePlan>& group, const std::string& id) {
  std::vector<std::string> names;
  for (const MovePlan& plan : group)
    if (plan.id != id) names.push_back(plan.name);
  return "together with " + join(names);
}

}  // namespace dockherd::agent
