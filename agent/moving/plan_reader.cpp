#include "agent/moving/plan_reader.hpp"

#include "agent/claims/user_rules.hpp"
#include "agent/moving/update_body.hpp"
#include "docker_client/docker_requests.hpp"
#include "trust/create_policy.hpp"

namespace dockherd::agent {

namespace {

/// An admin may have given the container rights that its owner must not take to another host or
/// image.
Result<void> judge_for(const trust::Principal& user, const Herd& herd, const json& body) {
  if (user.is_admin()) return {};
  const trust::User* rules = users_of(herd).find(user.name);
  const auto judged =
      trust::judge_create(body, rules == nullptr ? trust::Allowance() : rules->allow);
  if (!judged) return judged.error();
  return {};
}

}  // namespace

asio::awaitable<Result<FileChanges>> changes_of(const HostDaemon& from, const json& inspection) {
  const auto list = co_await from.get("/containers/" + find_text(inspection, "Id") + "/changes");
  if (!list) co_return list.error();
  co_return read_changes(*list, inspection);
}

asio::awaitable<Result<MovePlan>> read_plan(const HostDaemon& from, const MoveStatus& move,
                                            std::string_view containers) {
  const auto inspection = co_await from.inspect(move.id);
  if (!inspection) co_return inspection.error();
  if (inspection->is_null()) co_return Error(errc::not_found, "it was removed");
  MoveFacts facts;
  facts.inspection = *inspection;
  for (const auto& lost : from.parts().hosts.lost_containers()) facts.lost.insert(lost.id);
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
  facts.origin = origin_of(*inspection, *image);
  if (move.options.image) {
    if (image->is_null())
      co_return Error(errc::declined, "its image is gone, so its own settings are not known");
    image = co_await from.inspect_image(image_wanted(facts.origin, move.options));
    if (!image) co_return image.error();
    facts.new_image = *image;
  }
  const json& networks = member_at(*inspection, {"NetworkSettings", "Networks"});
  for (const auto& [network, endpoint] : networks.items()) {
    if (from.parts().hosts.is_linked(network)) facts.linked_networks.insert(network);
  }
  auto plan = plan_move(std::move(facts), move.options);
  if (!plan || plan->is_current) co_return plan;
  if (auto may = judge_for(move.user, from.parts().herd, plan->body); !may) co_return may.error();
  co_return plan;
}

void note_plan(MoveStatus& move, const MovePlan& plan) {
  move.stops_because = plan.stops_because;
  if (plan.updates) move.image = find_text(plan.body, "Image");
  if (plan.is_current) move.state = MoveState::current;
  if (!plan.is_current && !plan.dropped.empty())
    move.remark = "files outside of volumes are dropped, as " + plan.dropped;
}

}  // namespace dockherd::agent
